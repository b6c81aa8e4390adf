#include "daemons/helpers/hb-connections/own_list.hpp"

#include <algorithm>
#include <iterator>
#include <numeric>
#include <utility>

#include "common/base/limits.hpp"

namespace hb::connections {
namespace {

// A full list has 24 on average. More than this would not fit on a page.
constexpr std::size_t kMostInBucket = 200;
constexpr unsigned kRepeatsOfEmptyList = 2;

// Counting the buckets first leaves only a few entries for each comparison sort.
std::vector<Listed> sorted_into_buckets(const std::vector<TcpConnection>& seen) {
    std::vector<Listed> taken;
    taken.reserve(std::min(seen.size(), limits::kConnections));
    std::vector<std::ptrdiff_t> ends(kBuckets);
    for (const TcpConnection& connection : seen) {
        const Bucket bucket = bucket_of(connection);
        if (taken.size() == limits::kConnections) break;
        if (ends[bucket] == kMostInBucket) continue;
        ends[bucket]++;
        taken.push_back({bucket, connection});
    }
    std::exclusive_scan(ends.begin(), ends.end(), ends.begin(), std::ptrdiff_t{0});
    std::vector<Listed> sorted(taken.size());
    for (const Listed& entry : taken)
        sorted.begin()[ends[entry.bucket]++] = entry;
    std::ptrdiff_t begin = 0;
    for (const std::ptrdiff_t end : ends) {
        if (end - begin > 1) std::sort(sorted.begin() + begin, sorted.begin() + end);
        begin = end;
    }
    return sorted;
}

}  // namespace

std::size_t OwnList::replace(const std::vector<TcpConnection>& seen) {
    if (seen.empty() && entries_.empty()) return 0;
    std::vector<Listed> fresh = sorted_into_buckets(seen);
    std::vector<Listed> changed;
    std::ranges::set_symmetric_difference(entries_, fresh, std::back_inserter(changed));
    for (const Listed& entry : changed)
        unsent_.set(entry.bucket);
    entries_ = std::move(fresh);
    repeats_left_ = kRepeatsOfEmptyList;
    return seen.size() - entries_.size();
}

void OwnList::repeat_if_due(MonoTime now) {
    if (repeats_left_ == 0) return;
    repeat_at_ = std::min(repeat_at_, now + kRepeatAfter);
    if (now < repeat_at_) return;
    repeat_at_ = kForever;
    repeat();
    if (entries_.empty()) repeats_left_--;
}

void OwnList::repeat() {
    if (repeats_left_ > 0) unsent_.set();
}

bool OwnList::contains(const TcpConnection& connection) const {
    return std::ranges::binary_search(entries_, Listed{bucket_of(connection), connection});
}

Page OwnList::next_page() {
    Page page;
    std::size_t size = 0;
    for (unsigned seen = 0; seen < kBuckets;
         seen++, next_ = static_cast<Bucket>((next_ + 1) % kBuckets)) {
        if (!unsent_.test(next_)) continue;
        const auto bucket = std::ranges::equal_range(entries_, next_, {}, &Listed::bucket);
        const bool continues = !page.replaced.empty() && page.replaced.back().end == next_;
        size += continues ? 0 : kRangeBytes;
        const Listed* before = page.entries.empty() ? nullptr : &page.entries.back();
        for (const Listed& entry : bucket)
            size += bytes_of_entry(entry, std::exchange(before, &entry));
        if (size > kUsualPageBytes && !page.replaced.empty()) break;
        if (!continues) page.replaced.push_back({next_, next_});
        page.replaced.back().end++;
        page.entries.append_range(bucket);
        unsent_.reset(next_);
    }
    return page;
}

}  // namespace hb::connections
