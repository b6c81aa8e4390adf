#include "tests/ha-lab/scenarios/narrator.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cstdio>

#include "common/config/parser.hpp"

namespace hb::lab {

namespace {

// The address that the client asks: the first that is at home on node1.
std::string vip_of(const ClusterConfig& config) {
    for (const ClusterConfig::Group& group : config.groups)
        if (const auto addresses = group.addresses(); group.preferred == 1 && !addresses.empty())
            return addresses.front();
    throw LabError("no group of node1 has an address");
}

}  // namespace

Narrator::Narrator(Lab& lab, Cluster& cluster, Voice voice)
    : lab_(lab),
      cluster_(cluster),
      voice_(voice),
      settings_(config::parse_ha_cf(cluster.config().ha_cf()).settings),
      vip_(vip_of(cluster.config())),
      arp_(std::make_unique<ArpWatch>(lab.client(), cluster.addresses())) {}

void Narrator::begin() {
    step(fmt::format("Two hosts, {} belongs on node1. Starting the suite on both.", vip_));
    cluster_.run();
    cluster_.wait_settled();
    tell_log();
    probe_ = std::make_unique<Probe>(lab_.client(), vip_);
    show_status(1);
    step("A client asks the address every millisecond from now on.");
}

void Narrator::give_watchdog(unsigned n) {
    dogs_[n] = std::make_unique<WatchdogStandIn>(lab_, n, 2 * settings_.deadtime);
}

void Narrator::step(const std::string& what) {
    tell_log();
    print("\n>>> {}\n", what);
    deeds_.push_back({.what = what});
    at_ = LabClock::now();
    told_ = log_mark_ = lab_.log().mark();
    addresses_mark_ = lab_.addresses().mark();
    if (probe_) probe_->restart();
    std::fflush(stdout);
}

void Narrator::wait_owner(unsigned n) {
    cluster_.wait_moved(n, *probe_, vip_);
    cluster_.wait("a bystander on the network is answered by it",
                  [&] { return arp_->owner(vip_) == mac(n); });
}

void Narrator::says(unsigned n, const std::string& text) {
    cluster_.wait_log(n, text, log_mark_);
    ++deeds_.back().lines;
}

void Narrator::says_one_of(unsigned n, const std::vector<std::string>& texts) {
    const auto is_logged = [&](const std::string& text) {
        return lab_.log().find(node(n).name(), text, log_mark_).has_value();
    };
    cluster_.wait(fmt::format("node{} logs \"{}\"", n, fmt::join(texts, "\" or \"")),
                  [&] { return std::ranges::any_of(texts, is_logged); });
    ++deeds_.back().lines;
}

void Narrator::says_in_use_by(unsigned n, unsigned holder) {
    // A node that has never heard the holder cannot name it. The last text is that of releases.
    says_one_of(n, {fmt::format("is in use by node{} (MAC address {})", holder, mac(holder)),
                    fmt::format("is in use by another host (MAC address {})", mac(holder)),
                    "is held by " + mac(holder)});
}

void Narrator::measure_outage(Duration promised) {
    tell_log();
    const ProbeReport report = probe_->report();
    Deed& deed = deeds_.back();
    deed.outage = report.outage;
    deed.promised = promised;
    print("    the longest outage for the client was {:.1f} ms (the limit is {:.0f} ms)\n",
          to_ms(report.outage), to_ms(promised));
}

void Narrator::keeps(bool is_kept, const std::string& otherwise) {
    if (!is_kept) deeds_.back().broken.push_back(otherwise);
}

void Narrator::nothing_moved() {
    tell_log();
    Deed& deed = deeds_.back();
    deed.stayed = lab_.addresses().events_of(vip_, addresses_mark_).empty();
    if (!*deed.stayed) deed.broken.push_back("the address moved:\n" + lab_.addresses().text(vip_));
    const ProbeReport report = probe_->report();
    deed.outage = report.lost() == 0 ? Duration::zero() : report.outage;
    if (report.lost() != 0) deed.broken.emplace_back("the client missed answers");
    print("    the client got answers to {} of its {} requests\n", report.answered, report.sent);
}

void Narrator::watch(Duration how_long) {
    lab_.wakeup().wait(how_long, [] { return false; });
    tell_log();
}

void Narrator::tell(const std::string& line) {
    tell_log();
    print("    {}\n", line);
}

void Narrator::show(unsigned n, const std::string& hactl_command) {
    tell_log();
    const CommandResult result = cluster_.hactl(n, {hactl_command});
    print("\n    node{}# hactl {}\n", n, hactl_command);
    std::size_t at = 0;
    while (at < result.out.size()) {
        const std::size_t end = std::min(result.out.find('\n', at), result.out.size());
        print("    {}\n", result.out.substr(at, end - at));
        at = end + 1;
    }
}

void Narrator::print_deed(const Deed& deed) const {
    print("    {}\n", deed.what);
    if (deed.outage)
        print("        outage {:.1f} ms, promised {:.0f}\n", to_ms(*deed.outage),
              to_ms(deed.promised));
    if (deed.lines > 0)
        print("        the log tells why in {} line{}\n", deed.lines, deed.lines == 1 ? "" : "s");
    if (deed.stayed.value_or(false)) print("        the address stayed where it was\n");
    for (const std::string& each : deed.broken)
        print("        BROKEN: {}\n", each);
}

bool Narrator::end() {
    tell_log();
    print("\n>>> In short\n");
    bool is_kept = true;
    for (const Deed& deed : deeds_) {
        if (deed.outage || deed.stayed || deed.lines > 0 || !deed.broken.empty()) print_deed(deed);
        if (!deed.broken.empty()) is_kept = false;
    }
    const Duration answered = arp_->double_time(vip_);
    Duration had{};
    for (const Overlap& each : lab_.addresses().overlaps(vip_))
        had += std::min(each.until, LabClock::now()) - each.from;
    print(
        "    Two hosts had the address for {:.1f} ms and answered for it for {:.1f} ms, "
        "promised 0\n",
        to_ms(had), to_ms(answered));
    return is_kept && had == Duration::zero() && answered == Duration::zero();
}

std::vector<Narrator::Outage> Narrator::outages() const {
    std::vector<Outage> all;
    for (const Deed& deed : deeds_)
        if (deed.outage && deed.promised > Duration::zero())
            all.push_back({*deed.outage, deed.promised});
    return all;
}

void Narrator::tell_log() {
    std::vector<LogLine> lines;
    if (voice_ == Voice::kStoryAndLog) lines = lab_.log().lines(told_);
    std::stable_sort(lines.begin(), lines.end(),
                     [](const LogLine& a, const LogLine& b) { return a.at < b.at; });
    for (const LogLine& line : lines)
        print("    {:+9.1f} ms  {}  {}\n", to_ms(line.at - at_),
              line.source.substr(0, line.source.find(' ')), line.text);
    told_ = lab_.log().mark();
    std::fflush(stdout);
}

}  // namespace hb::lab
