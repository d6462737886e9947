"""A large, valid topology file, for timing `sealane topology validate`.

As a command: large_topology.py CLUSTERS > topology.yaml
"""

import sys

CLUSTERS_PER_REGION = 20


def cluster_lines(name, number):
    """A cluster of three brokers on hosts of their own, in its own domain and datacenter."""
    lines = [f"  - name: {name}", f"    domain: {name}", f"    datacenter: {name}", "    brokers:"]
    for broker in 1, 2, 3:
        address = f"10.{number // 250}.{number % 250}.{broker}:9093"
        lines.append(f'      - {{id: {broker}, listeners: [{{name: tls, address: "{address}"}}]}}')
    return lines


def large_topology(clusters):
    """The text of a topology with `clusters` clusters, a multiple of 20.

    A region has 18 edges, which aggregate into its hub or the hub's standby. Hub and standby have replica links in
    both directions, and are also a pair. The first region's hub aggregates the logs of all other regions.
    """
    if clusters <= 0 or clusters % CLUSTERS_PER_REGION:
        raise ValueError(f"the number of clusters must be a positive multiple of {CLUSTERS_PER_REGION}")
    names, crossings, links, pairs = [], [], [], []

    def cross(source, target, topics):
        crossings.append(f'  - {{from: {source}, to: {target}, topics: ["{topics}"], why: replication}}')

    def aggregate(sources, targets, prefix):
        for source in sources:
            for target in targets:
                cross(source, target, "logs.*")
        source = sources[0] if len(sources) == 1 else f"[{', '.join(sources)}]"
        links.append(
            f'  - {{from: {source}, to: [{", ".join(targets)}], kind: aggregate, groups: ["*"], group_prefix: {prefix}.,'
            ' topics: {include: ["logs.*"], exclude: ["logs.debug.*"]}, objectives: {rpo: 5s}}'
        )

    for region in range(clusters // CLUSTERS_PER_REGION):
        hub, standby = f"hub{region}", f"standby{region}"
        edges = [f"edge{region}-{edge}" for edge in range(CLUSTERS_PER_REGION - 2)]
        names += [hub, standby, *edges]
        for edge in edges:
            aggregate([edge], [hub, standby], edge)
        if region > 0:
            aggregate([hub, standby], ["hub0", "standby0"], hub)
        others = f'{{include: ["*"], exclude: ["shop{region}.*"]}}'
        for source, target in (hub, standby), (standby, hub):
            cross(source, target, "*")
            links.append(f"  - {{from: {source}, to: {target}, kind: replica, topics: {others}, groups: {others}}}")
        pairs.append(
            f"  - {{name: shop{region}, clusters: [{hub}, {standby}], links: [shop{region}-out, shop{region}-back],"
            f' topics: ["shop{region}.*"], groups: ["shop{region}.*"], clients: {{domain: shop, ports: [9095, 9095]}}}}'
        )
    named = [f"  - {{name: {name}}}" for name in names]
    lines = ["version: 1", "name: large", "domains:", "  - {name: shop}", *named, "datacenters:", *named, "clusters:"]
    for number, name in enumerate(names):
        lines += cluster_lines(name, number)
    return "\n".join([*lines, "crossings:", *crossings, "links:", *links, "pairs:", *pairs, ""])


if __name__ == "__main__":
    sys.stdout.write(large_topology(int(sys.argv[1])))
