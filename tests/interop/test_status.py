"""`sealane status` for a site that feeds a global cluster through two regions."""
import json

import pytest


def start_regions(reader):
    reader.do("sealane topology init regions seoul=s korea=k tokyo=t global=g --topics=trips")
    reader.do('sealane demo up --topology=topology.yaml --quiet && eval "$(sealane demo env)"')
    reader.do("sealane topic create trips --cluster=seoul && seq 10 | sealane topic produce trips --cluster=seoul")
    reader.until("sealane status", "^Protected: yes, all records reach global through korea and tokyo")


def start_two_sites(reader):
    reader.do("sealane topology init aggregate seoul=s busan=b hub=h --topics=stock")
    reader.do("sed -i 's/, target_topic: .*/}/' topology.yaml")
    reader.do('sealane demo up --topology=topology.yaml --quiet && eval "$(sealane demo env)"')


def test_a_lost_region_reads_the_same_in_every_form(reader):
    start_regions(reader)
    reader.do("sealane demo kill korea && sealane demo kill mirror-korea")
    lines = [
        "Writes:    yes, seoul accepts writes",
        "Protected: AT RISK, korea is down; all records still reach global through tokyo",
        "Next:      Start korea, or restore the network to it",
    ]
    for command in ("status", "status global", "status korea:global", "link status", "topology status"):
        assert reader.do(f"sealane {command}").splitlines()[:3] == lines
    assert reader.do("sealane status --to=survey.json > tables").splitlines()[:3] == lines
    assert (reader.work / "tables").read_text().startswith("CLUSTER ")

    reader.do("sealane demo down --purge && sealane status --file=survey.json | cmp - tables")
    code, output = reader.terminal.type("sealane status --file=survey.json --exit-code --output=json 2> /dev/null")
    answer = json.loads(output)["answer"]
    assert (code, answer["writes"], answer["protected"]) == (10, "yes", "at risk")
    assert [(place["name"], place["copies"]) for place in answer["places"]] == [("seoul", ["global", "tokyo"])]
    assert "does not respond" in reader.do(f"sealane explain {answer['causes'][0]['code']}")
    assert "this is no survey" in reader.terminal.type("sealane status --file=topology.yaml")[1]
    assert "did you mean 'korea'" in reader.terminal.type("sealane status koera --topology=topology.yaml")[1]


@pytest.mark.long
def test_an_open_transaction_is_named_when_completeness_stands_still(reader):
    start_regions(reader)
    reader.do("sealane topic origins trips --cluster=global --wait-until=now --timeout=60s")
    # kcat commits at the end of its input.
    reader.do("exec 7> >(kcat $SEOUL_KCAT -P -t trips -X transactional.id=till -X transaction.timeout.ms=600000); seq 2000 >&7")
    reader.until("sealane status", r"the transaction of till has been open since .*\[open-transaction]")
    reader.do("exec 7>&-")
    reader.until("sealane status", r"(?s)\AWrites: +yes(?!.*complete until)")


def test_the_loss_of_a_recreated_topic_is_a_lower_bound(reader):
    start_regions(reader)
    reader.until("sealane topic origins trips --cluster=korea", r"^seoul +10 +0 +0 ")
    reader.do("sealane topic delete trips --cluster=seoul --yes && sealane topic create trips --cluster=seoul")
    reader.do("seq 5 | sealane topic produce trips --cluster=seoul")
    reader.do("sealane link renew 'seoul->korea' --yes")
    reader.until("sealane topic origins trips --cluster=korea", r"^seoul +15 +0 or more ")


@pytest.mark.long
def test_split_keys_are_named_once_and_leave_nothing_to_do(reader):
    start_two_sites(reader)
    for cluster, count in (("hub", 3), ("seoul", 1), ("busan", 2)):
        reader.do(f"sealane topic create stock --cluster={cluster} --partitions={count} --config=cleanup.policy=compact")
    reader.until("sealane status --output=json", r"(?s)(?=.*and 1 at the source)(?=.*and 2 at the source)")
    reader.until("sealane status", "^Next: +nothing to do")
    status = reader.do("sealane status")
    assert status.count("equal keys") == 1 and "[split-keys]" in status, status


@pytest.mark.long
def test_the_advice_for_a_cloned_site_ends_in_a_healthy_deployment(reader):
    start_two_sites(reader)
    create = "sealane topic create stock --cluster={0} && seq 3 | sealane topic produce stock --cluster={0}"
    for site in ("seoul", "busan"):
        reader.do(create.format(site))
    reader.do("sealane topic origins stock --cluster=hub --wait-until=now --timeout=60s")
    reader.do("sealane demo kill seoul && sealane demo kill busan")
    data = "demo/clusters/busan/data"
    reader.do(f"mv {data} own && cp -a demo/clusters/seoul/data {data} && chown -R --reference=own {data}")
    # It starts the brokers, and then fails because the link is broken.
    reader.terminal.type("sealane demo up --quiet")
    reader.until("sealane status", r"have the same cluster ID.*\[source-cloned]")
    status = reader.do("sealane status")
    assert "save its new records" in status and "link renew" not in status, status
    code, output = reader.terminal.type("sealane link renew 'busan->hub' --yes")
    assert code == 1 and "have the same cluster ID" in output, output

    reader.do(f"sealane demo kill busan && rm -r {data} && mv own {data}")
    reader.terminal.type("sealane demo up --quiet")
    reader.until("sealane status", "^Next: +nothing to do")
