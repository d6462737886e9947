#pragma once
// ChangeWatchers: who wants to hear of the next change of something, once. Either side may go
// first, and neither joining nor leaving allocates or searches.

#include <boost/intrusive/list.hpp>

#include <cstdint>

namespace sealane::broker {

class ChangeWatcher : public boost::intrusive::list_base_hook<
                          boost::intrusive::link_mode<boost::intrusive::auto_unlink>> {
 public:
    ChangeWatcher() = default;
    ChangeWatcher(const ChangeWatcher&) = delete;
    ChangeWatcher& operator=(const ChangeWatcher&) = delete;
    virtual ~ChangeWatcher() = default;
    // It watches nothing by then.
    virtual void on_change() = 0;
};

class ChangeWatchers {
 public:
    // Instead of what it watched before.
    void add(ChangeWatcher& watcher) {
        watcher.unlink();
        watchers_.push_back(watcher);
    }
    void tell() {
        ++changes_;
        while (!watchers_.empty()) {
            ChangeWatcher& watcher = watchers_.front();
            watchers_.pop_front();
            watcher.on_change();
        }
    }
    // How often they were told.
    [[nodiscard]] std::uint64_t changes() const { return changes_; }

 private:
    boost::intrusive::list<ChangeWatcher, boost::intrusive::constant_time_size<false>> watchers_;
    std::uint64_t changes_ = 0;
};

}  // namespace sealane::broker
