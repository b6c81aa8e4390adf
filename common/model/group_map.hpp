// What is said of each group, sorted by name. Copies share it until one of them changes, and who
// asks for one group after the other finds each at once: among many nodes with many groups the same
// is copied, compared and looked up all the time.
#pragma once

#include <algorithm>
#include <initializer_list>
#include <memory>
#include <utility>
#include <vector>

#include "common/model/ids.hpp"

namespace hb {

template <typename T>
class GroupMap {
  public:
    using Entry = std::pair<GroupName, T>;
    using Entries = std::vector<Entry>;
    using const_iterator = Entries::const_iterator;
    using value_type = Entry;

    GroupMap() = default;
    GroupMap(std::initializer_list<Entry> entries) {
        for (const auto& [name, value] : entries)
            (*this)[name] = value;
    }

    [[nodiscard]] const_iterator begin() const { return all().begin(); }
    [[nodiscard]] const_iterator end() const { return all().end(); }
    [[nodiscard]] std::size_t size() const { return all().size(); }
    [[nodiscard]] bool empty() const { return all().empty(); }
    [[nodiscard]] bool contains(const GroupName& name) const { return find(name) != end(); }
    [[nodiscard]] const T& at(const GroupName& name) const { return all().at(place(name)).second; }

    [[nodiscard]] const_iterator find(const GroupName& name) const {
        return begin() + static_cast<std::ptrdiff_t>(place(name));
    }

    // To change what is there. Names stay as they are.
    [[nodiscard]] Entries& edit() {
        if (!entries_)
            entries_ = std::make_shared<Entries>();
        else if (entries_.use_count() > 1)
            entries_ = std::make_shared<Entries>(*entries_);
        return *entries_;
    }
    // Of a group that is not there yet: a new one.
    T& operator[](const GroupName& name) {
        Entries& mine = edit();
        const auto it = std::ranges::lower_bound(mine, name, {}, &Entry::first);
        if (it != mine.end() && it->first == name) return it->second;
        return mine.emplace(it, name, T{})->second;
    }
    void reserve(std::size_t groups) { edit().reserve(groups); }
    // Behind all others, as they come from a sorted list.
    void append(GroupName name, T value) { edit().emplace_back(std::move(name), std::move(value)); }
    void clear() { entries_.reset(); }

    bool operator==(const GroupMap& other) const {
        return entries_ == other.entries_ || all() == other.all();
    }

  private:
    [[nodiscard]] const Entries& all() const {
        static const Entries kNone;
        return entries_ ? *entries_ : kNone;
    }
    // Its index, or the number of all: first that of the last answer, and the one behind it.
    [[nodiscard]] std::size_t place(const GroupName& name) const {
        const Entries& in = all();
        for (const std::size_t likely : {last_, last_ + 1, std::size_t{0}})
            if (likely < in.size() && in[likely].first == name) return last_ = likely;
        const auto it = std::ranges::lower_bound(in, name, {}, &Entry::first);
        if (it == in.end() || it->first != name) return in.size();
        return last_ = static_cast<std::size_t>(it - in.begin());
    }

    std::shared_ptr<Entries> entries_;
    mutable std::size_t last_ = 0;
};

}  // namespace hb
