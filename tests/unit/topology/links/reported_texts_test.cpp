#include "topology/judge/reported_texts.hpp"

#include "common/audit/audit_event.hpp"
#include "mirror/control/status_json.hpp"
#include "topology/judge/side_findings.hpp"
#include "topology/links/mirror_page.hpp"
#include "topology/links/side_reports.hpp"

#include <boost/json/parse.hpp>
#include <gmock/gmock.h>

namespace sealane::topology {
namespace {

boost::json::object entry_sent_for(const mirror::LinkStatus& link) {
    mirror::ProcessStatus process;
    process.links = {link};
    return boost::json::parse(mirror::status_json(process)).at("links").at(0).as_object();
}

TEST(ReportedTexts, TheCodeOfACauseDecides) {
    mirror::LinkStatus link;
    const auto kind = [&link] {
        return kind_of_report(
            LinkHealth::kBroken, text_of(entry_sent_for(link), "cause_code"), link.cause
        );
    };
    link.cause = "SOURCE_TRUNCATED: a topic of that name was refused";
    EXPECT_EQ(kind(), FindingKind::kLinkBroken);
    link.cause = "any words";
    link.stopped_by = mirror::Cause::kTruncated;
    EXPECT_EQ(kind(), FindingKind::kSourceTruncated);
    EXPECT_EQ(
        kind_of_report(LinkHealth::kBroken, "", "log-0: SOURCE_TRUNCATED: it ends at 4"),
        FindingKind::kSourceTruncated
    );
}

TEST(ReportedTexts, WarningsOfBothSidesMeanTheSameWithCodesAndWithReleasedTexts) {
    for (const bool is_released : {false, true}) {
        for (const char* role : {"producer", "consumer"}) {
            const std::string tls = is_released ? "TLS at the mirror of domain a: expired" : "x";
            const std::string gone = is_released ? "the source has no topic of this name" : "y";
            mirror::LinkStatus link;
            link.role = role;
            link.warnings = {tls};
            link.warning_codes[tls].code = kafka::report_code::kTlsFiles;
            const std::vector<std::string> topics{
                "known", "new", std::string(audit::kProbeTopicPrefix) + "1"
            };
            for (const std::string& topic : topics)
                link.warn_of_topic(topic, kafka::report_code::kTopicDeleted, gone);
            auto entry = entry_sent_for(link);
            if (is_released) entry.erase("warning_codes");
            LinkStatus status;
            status.deleted = {"known"};
            add_mirror_warnings(side_report_of(entry), status);
            EXPECT_EQ(status.warnings, (std::vector{tls, "new: " + gone})) << role;
            EXPECT_EQ(status.tls_warnings, std::vector{tls}) << role;
        }
    }
}

TEST(ReportedTexts, ABrokersTextCountsOnlyWithoutACode) {
    kafka::PairHealth health{"1 of 1 partitions cannot commit (t-0: broker 1 has a full disk)"};
    EXPECT_EQ(impairment_in(health), Impairment::kFullDisk);
    health.cause = std::to_underlying(Impairment::kFailedDisk);
    EXPECT_EQ(impairment_in(health), Impairment::kFailedDisk);

    kafka::StandbyReport report;
    report.rejoin_problem = Error(ErrorCode::kKafkaStorageError, "t-0").to_string();
    EXPECT_TRUE(names_offline_log(report));
    report.rejoin_error = ErrorCode::kInvalidRequest;
    EXPECT_TRUE(names_offline_log(report));
    report.rejoin_error = ErrorCode::kPolicyViolation;
    EXPECT_FALSE(names_offline_log(report));

    kafka::DescribeLogDirsResponse::Condition condition{"isolated", "broker 12 is cut off", {}};
    EXPECT_TRUE(is_about_node(condition, BrokerId(12)));
    EXPECT_FALSE(is_about_node(condition, BrokerId(1)));
    condition.node = BrokerId(1);
    EXPECT_TRUE(is_about_node(condition, BrokerId(1)));

    condition.message = "kept in /data/" + std::string(kAuditTopic);
    EXPECT_TRUE(is_about_audit_log(condition));
    condition.directory = "orders-0";
    EXPECT_FALSE(is_about_audit_log(condition));
}

}  // namespace
}  // namespace sealane::topology
