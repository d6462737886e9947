#pragma once
// LateTransactions: finds the partitions in which a transaction has been open for longer than any
// coordinator allows. Timestamps of records are the producer's, so it measures the time itself.

#include "broker/api/services.hpp"

namespace sealane::broker {

class LateTransactions {
 public:
    explicit LateTransactions(Services& services) : services_(services) {}

    void start();
    [[nodiscard]] std::vector<TopicPartition> partitions() const;

 private:
    struct Blocked {
        Offset at;
        Instant since;
    };
    [[nodiscard]] Duration interval() const;
    void check();

    Services& services_;
    std::map<TopicPartition, Blocked> blocked_;
};

}  // namespace sealane::broker
