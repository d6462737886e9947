# Exit code 4 means that a cluster does not respond or a change is pending, as while the sites' releases are upgraded.
end=$(($(date +%s) + TIMEOUT_SECONDS))
while true; do
    sealane apply --yes --topology=topology.yaml "$@" && exit
    status=$?
    [ $status -eq 4 ] && [ "$(date +%s)" -lt $end ] || exit $status
    echo "retrying in 10 s" >&2
    sleep 10
done
