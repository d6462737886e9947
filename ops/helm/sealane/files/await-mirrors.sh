# Delays a mirror's shutdown, by at most $1 seconds, until the mirrors at the following addresses are ready. One upgrade
# replaces all mirrors of a site, and they should not be down together.
end=$(($(date +%s) + $1))
shift
# Kubernetes stops the other mirrors at about the same time, and they may still respond.
sleep 5
for mirror; do
    until curl --silent --fail --max-time 2 --noproxy '*' "http://$mirror/readyz" || [ "$(date +%s)" -ge $end ]; do sleep 1; done
done
