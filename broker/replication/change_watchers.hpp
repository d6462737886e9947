#pragma once
// ChangeWatchers: who wants to hear of the next change of something, once. Either side may go
// first, and neither joining nor leaving allocates or searches.

#include <boost/intrusive/list.hpp>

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
        while (!watchers_.empty()) {
            ChangeWatcher& watcher = watchers_.front();
            watchers_.pop_front();
            watcher.on_change();
        }
    }

 private:
    boost::intrusive::list<ChangeWatcher, boost::intrusive::constant_time_size<false>> watchers_;
};

}  // namespace sealane::broker
