#include "topology/cli/cluster/reassignment_file.hpp"

#include <boost/json/array.hpp>
#include <boost/json/object.hpp>
#include <boost/json/parse.hpp>

#include <algorithm>

namespace sealane::topology {
namespace {

namespace json = boost::json;

// An id that fits into 32 bits; nothing for anything else.
std::optional<std::int32_t> small_number(const json::value* value) {
    if (value == nullptr || !value->is_int64()) return std::nullopt;
    const std::int64_t number = value->get_int64();
    if (number < 0 || number > INT32_MAX) return std::nullopt;
    return static_cast<std::int32_t>(number);
}

Result<std::pair<TopicPartition, std::vector<BrokerId>>> parse_entry(
    const json::value& entry, const std::string& where
) {
    const auto wrong = [&where](const std::string& what) {
        return fail(ErrorCode::kBadConfig, where + ": " + what);
    };
    const json::object* object = entry.if_object();
    if (object == nullptr) return wrong("is not an object");
    const json::value* topic = object->if_contains("topic");
    if (topic == nullptr || !topic->is_string()) return wrong("'topic' is missing or not a string");
    const auto partition = small_number(object->if_contains("partition"));
    if (!partition) return wrong("'partition' is missing or not a number");
    const json::value* replicas = object->if_contains("replicas");
    if (replicas == nullptr || !replicas->is_array())
        return wrong("'replicas' is missing or not a list");
    std::pair<TopicPartition, std::vector<BrokerId>> read;
    read.first = {std::string(topic->get_string()), PartitionId(*partition)};
    for (const json::value& replica : replicas->get_array()) {
        const auto id = small_number(&replica);
        if (!id) return wrong("'replicas' contains something that is not a broker id");
        read.second.emplace_back(*id);
    }
    return read;
}

Status parse_log_dirs(
    const json::value* listed,
    const Assignment::value_type& entry,
    const std::string& where,
    ReplicaDirectories& directories
) {
    if (listed == nullptr || listed->is_null()) return {};
    const auto& [id, replicas] = entry;
    const json::array* paths = listed->if_array();
    if (paths == nullptr || paths->size() != replicas.size() ||
        !std::ranges::all_of(*paths, &json::value::is_string)) {
        // Editing the replicas of a generated plan often leaves too few or too many "any".
        if (paths != nullptr &&
            std::ranges::all_of(*paths, [](const json::value& one) { return one == "any"; }))
            return {};
        return fail(
            ErrorCode::kBadConfig,
            where + ": 'log_dirs' must list a path or \"any\" for each replica"
        );
    }
    for (std::size_t i = 0; i < replicas.size(); ++i)
        if ((*paths)[i] != "any")
            directories[replicas[i]][id] = std::string((*paths)[i].get_string());
    return {};
}

}  // namespace

json::value reassignment_json(
    const ReassignmentPlan& plan, PlanSide side, const ReplicaDirectories& directories
) {
    json::array partitions;
    for (const ReplicaMove& move : plan) {
        json::array replicas;
        json::array paths;
        for (const BrokerId id : side == PlanSide::kTo ? move.to : move.from) {
            replicas.push_back(id.value);
            const bool is_named =
                directories.contains(id) && directories.at(id).contains(move.partition);
            paths.emplace_back(is_named ? directories.at(id).at(move.partition) : "any");
        }
        partitions.push_back(json::object{
            {"topic", move.partition.topic},
            {"partition", move.partition.partition.value},
            {"replicas", std::move(replicas)}
        });
        if (!directories.empty()) partitions.back().get_object()["log_dirs"] = std::move(paths);
    }
    return json::object{{"version", 1}, {"partitions", std::move(partitions)}};
}

Result<ReassignmentDocument> parse_reassignment(const std::string& text, const std::string& file) {
    boost::system::error_code broken;
    const json::value document = json::parse(text, broken);
    if (broken)
        return fail(ErrorCode::kBadConfig, file + " is not valid JSON: " + broken.message());
    const json::object* root = document.if_object();
    const json::value* partitions = root == nullptr ? nullptr : root->if_contains("partitions");
    if (partitions == nullptr || !partitions->is_array()) {
        return fail(
            ErrorCode::kBadConfig,
            file + " has no list 'partitions'; a plan is made by: sealane cluster reassign plan"
        );
    }
    if (const json::value* version = root->if_contains("version");
        version != nullptr && *version != 1) {
        return fail(ErrorCode::kBadConfig, file + ": only version 1 is known");
    }
    ReassignmentDocument plan;
    for (const json::value& entry : partitions->get_array()) {
        const std::string where =
            file + ", partition entry " + std::to_string(plan.replicas.size());
        SEALANE_TRY(auto read, parse_entry(entry, where));
        SEALANE_CHECK(parse_log_dirs(
            entry.get_object().if_contains("log_dirs"), read, where, plan.directories
        ));
        plan.replicas.push_back(std::move(read));
    }
    return plan;
}

}  // namespace sealane::topology
