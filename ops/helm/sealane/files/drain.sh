refuse() {
    echo "$*" >&2
    exit 1
}
below=$(echo "$brokers" | awk -v first="$FIRST_ID" '$1 ~ /^[0-9]+$/ && $1 < first { print $1 }')
[ -z "$below" ] || refuse "firstNodeId cannot be raised: it would remove these brokers without draining them:" $below
# A shorter list removes no vote. The listed pods could then form a second cluster, or lack a majority.
if [ -n "$brokers" ]; then
    info=$(sealane cluster info $ACCESS --timeout=20s)
    voters=$(echo "$info" | awk '$1 ~ /^[0-9]+$/ && ($2 == "voter" || $2 == "leader") { n++ } END { print n + 0 }')
    [ "$voters" -le "$VOTERS" ] || refuse "the metadata quorum has $voters voters, but the new values list $VOTERS, so nothing was changed;" \
        "keep voters and replicas at $voters or more, or follow ops/docs/cluster/kubernetes.md#reduce-the-number-of-voters"
    # A broker that does not respond blocks only the removal of a volume, because another upgrade may be its repair.
    disks=$(sealane cluster disk list $ACCESS --timeout=20s) && is_complete=true || is_complete=false
    removed=$(echo "$disks" | awk -v kept=",$LOG_DIRS," '$2 ~ /^\/var\/lib\/sealane\/disks\// && !index(kept, "," $2 ",")')
    $is_complete || { [ -n "$disks" ] && [ -z "$removed" ]; } ||
        refuse "not every broker lists its volumes, so none can be removed, and nothing was changed; rerun when the cluster is healthy"
    undrained=$(echo "$removed" | awk '$4 + $5 > 0 { print "sealane cluster disk drain " $1 " " $2 ";" }')
    [ -z "$undrained" ] || refuse "the new values remove volumes that hold replicas, so nothing was changed; first run:" $undrained
fi
[ -z "$leaving" ] || exec sealane cluster decommission $leaving $ACCESS
