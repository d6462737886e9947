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
fi
[ -z "$leaving" ] || exec sealane cluster decommission $leaving $ACCESS
