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
[ -z "${LOG_DIRS:-}" ] || set -- "$@" --override "log.dirs=$LOG_DIRS"
exec sealane-broker "$@"
