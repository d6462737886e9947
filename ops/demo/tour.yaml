# The demo of ops/quickstart and of the tour: sealane demo up --tour
#
#   seoul --aggregate--\
#                       >  korea (primary) <== pair orders ==> tokyo (standby)
#   busan --aggregate--/                   region (witness)
#
# The demo runs one broker for each host on this machine, and assigns free ports.
version: 1
name: tour

# Each domain has its own CA. The pair's applications have certificates of `apps`.
domains: [{name: korea}, {name: tokyo}, {name: region}, {name: seoul}, {name: busan}, {name: apps}]
datacenters: [{name: korea}, {name: tokyo}, {name: region}, {name: seoul}, {name: busan}]

clusters:
  - {name: korea, domain: korea, datacenter: korea, hosts: [k1]}
  - {name: tokyo, domain: tokyo, datacenter: tokyo, hosts: [t1]}
  - {name: region, domain: region, datacenter: region, hosts: [r1]}
  - {name: seoul, domain: seoul, datacenter: seoul, hosts: [s1]}
  - {name: busan, domain: busan, datacenter: busan, hosts: [b1]}

crossings:  # Only these topics may leave their security domain.
  - {from: korea, to: tokyo, topics: ["*"], why: standby}
  - {from: tokyo, to: korea, topics: ["*"], why: failback}
  - {from: seoul, to: korea, topics: ["logs.*"], why: aggregation}
  - {from: seoul, to: tokyo, topics: ["logs.*"], why: aggregation after a failover}
  - {from: busan, to: korea, topics: ["logs.*"], why: aggregation}
  - {from: busan, to: tokyo, topics: ["logs.*"], why: aggregation after a failover}

pairs:
  - name: orders
    clusters: [korea, tokyo]  # The first one starts as the primary.
    topics: ["*"]
    clients: {domain: apps}
    synchronous: true  # acks=all waits for the standby.
    witness: region
    failover: automatic
    objectives: {rpo: 0s, rto: 30s}

links:  # They write to whichever cluster of the pair is the primary.
  - {from: seoul, to: orders, kind: aggregate, topics: ["logs.*"]}
  - {from: busan, to: orders, kind: aggregate, topics: ["logs.*"]}

drills:
  - {name: lose-korea, link: korea->tokyo, records_per_second: 200, baseline: 5s, after: 5s}
