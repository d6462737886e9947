# Starts the broker of a pod. The pod's ordinal is its node id.
export NODE_ID="${POD_NAME##*-}"
export EXTERNAL_PORT="$((EXTERNAL_PORT_BASE + EXTERNAL_PORT_STEP * NODE_ID))"
case $HOST_IP in *:*) HOST_IP="[$HOST_IP]" ;; esac
config=/etc/sealane/broker.yaml
[ -e $config ] || config=/etc/sealane/broker-$NODE_ID.yaml
[ ! -e /run/rack/zone ] || ZONE=$(cat /run/rack/zone)

set -- --config="$config"
for setting in "broker.rack=${ZONE:-}" "sealane.auto.balance.enable=$AUTO_BALANCE"; do
    grep -q "^\"\?${setting%%=*}\"\?:" "$config" || set -- "$@" --override "$setting"
done
if [ -n "${LOG_DIRS:-}" ]; then
    set -- "$@" --override "log.dirs=$LOG_DIRS"
    first=${LOG_DIRS%%,*}
    # No pod starts without its volumes, so an empty first volume has replaced a lost one. The broker may copy the
    # metadata that it held only from a cluster that works. Otherwise, the broker refuses to start.
    if [ ! -e "$first/meta.properties" ] && grep -qs . "${first%/*}"/disks/*/meta.properties && ! grep -q '^"\?metadata.log.dir' "$config"; then
        for address in $(getent hosts "$ALL_HOSTS" | awk '{ print ($1 ~ /:/ ? "[" $1 "]" : $1) }'); do
            ! curl --silent --fail --max-time 2 --noproxy '*' "http://$address:$ADMIN_PORT/readyz" || : >"$first/accept-loss"
        done
    fi
fi
exec sealane-broker "$@"
