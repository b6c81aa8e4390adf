// hactl net: who answers for the addresses, what comes on the links, what stands in the way. It
// changes nothing.
#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <cstdio>

#include "common/config/address_spec.hpp"
#include "common/config/host/load.hpp"
#include "common/config/host/own_ucast.hpp"
#include "common/config/shown_names.hpp"
#include "common/runtime/child_process.hpp"
#include "common/runtime/event_loop.hpp"
#include "common/runtime/system_clock.hpp"
#include "common/wire/cluster_digest.hpp"
#include "common/wire/envelope.hpp"
#include "common/wire/heartbeat_frame.hpp"
#include "daemons/lib/control/client.hpp"
#include "tools/hactl/diagnose/commands.hpp"
#include "tools/hactl/diagnose/net_packets.hpp"
#include "tools/hactl/diagnose/net_report.hpp"
#include "tools/hactl/diagnose/report_json.hpp"
#include "tools/hactl/host/holders.hpp"

namespace hb::hactl {

namespace {

constexpr Duration kBetweenQuestions = 300ms;
constexpr unsigned kQuestions = 3;
constexpr std::size_t kMostSenders = 100;  // who floods is not listed for ever
constexpr std::size_t kMostLines = 10000;

// What is asked, and where.
struct Question {
    std::size_t address = 0;  // of NetFacts::addresses
    const LocalInterface* interface = nullptr;
    IpAddress own;
    IpAddress target;
};

class NetLook {
  public:
    NetLook(const Options& options, config::Loaded loaded, std::vector<LocalInterface> here)
        : options_(options), loaded_(std::move(loaded)), here_(std::move(here)) {
        facts_.node = loaded_.own_node;
    }

    [[nodiscard]] NetFacts take() {
        ask_suite();
        find_addresses();
        find_media();
        for (const config::Diagnostic& doubt :
             config::links_past_this_host(loaded_.settings, here_))
            facts_.wrong_lines.push_back(doubt.text);
        listen();
        read_filter();
        return std::move(facts_);
    }

    [[nodiscard]] const std::vector<std::string>& nodes() const { return loaded_.settings.nodes; }
    [[nodiscard]] std::vector<MediumFacts> take_media() {
        find_media();
        listen();
        return std::move(facts_.media);
    }

  private:
    void ask_suite() {
        if (const auto stop = stop_of([this] { facts_.status = Session{options_}.status(); }))
            facts_.no_status = stop->what();
    }

    void find_addresses() {
        std::vector<IpAddress> moving;
        for (const config::AddressSpec& spec : config::group_addresses(loaded_.settings))
            moving.push_back(spec.address);
        const config::ShownNames names(loaded_.settings);
        for (const config::Group& group : loaded_.settings.groups)
            for (const config::Resource& resource : group.resources)
                if (const auto spec = config::address_of(resource))
                    find_address(names.shown(group.name), *spec, moving);
    }

    void find_address(const GroupName& name, const config::AddressSpec& spec,
                      const std::vector<IpAddress>& moving) {
        AddressFacts& a = facts_.addresses.emplace_back();
        a.address = spec.address.to_string();
        a.group = name;
        for (const LocalInterface& interface : here_)
            for (const LocalAddress& local : interface.addresses)
                if (local.address == spec.address) a.here.push_back(local.label);
        if (spec.peer) {
            a.not_asked = "this address is announced with BGP";
            return;
        }
        const LocalInterface* interface = spec.interface.empty()
                                              ? network_of(here_, spec.address)
                                              : find_interface(here_, spec.interface);
        if (interface == nullptr) {
            a.not_asked = spec.interface.empty()
                              ? "this host has no interface in the same subnet as the address"
                              : "this host has no interface named " + spec.interface;
            return;
        }
        if (!interface->up || !interface->carrier) {
            a.not_asked = interface->name + (interface->up ? " has no carrier" : " is down");
            return;
        }
        // From what stays here: an answer must find its way.
        for (const LocalAddress& local : interface->addresses) {
            if (local.address.family != spec.address.family) continue;
            if (std::ranges::find(moving, local.address) != moving.end()) continue;
            questions_.push_back(
                {facts_.addresses.size() - 1, interface, local.address, spec.address});
            return;
        }
        a.not_asked =
            interface->name + " has no IP address that could be used as the source of a probe";
    }

    void find_media() {
        for (const config::Medium& m : loaded_.settings.media) {
            const auto same = [&](const MediumFacts& f) {
                return f.interface == m.interface && f.port == m.port;
            };
            if (std::ranges::any_of(facts_.media, same)) continue;
            MediumFacts& f = facts_.media.emplace_back();
            f.name = m.interface;
            f.interface = m.interface;
            f.port = m.port;
            const LocalInterface* interface = find_interface(here_, m.interface);
            if (m.interface.starts_with('/'))
                f.note = "this command does not test serial links";
            else if (interface == nullptr)
                f.trouble = "there is no such interface";
            else if (!interface->up)
                f.trouble = "the interface is down";
            else if (!interface->carrier)
                f.trouble = "the interface has no carrier: check the cable";
        }
    }

    void listen() {
        auto listener = NetListener::open();
        auto keys = wire::KeyRing::make(loaded_.keys);
        if (!listener || !keys) {
            const std::string why =
                !listener ? "a packet socket could not be opened (" + listener.error().text + ")"
                          : keys.error().text;
            for (AddressFacts& a : facts_.addresses)
                if (a.not_asked.empty()) a.not_asked = why;
            for (MediumFacts& m : facts_.media)
                if (m.trouble.empty() && m.note.empty())
                    m.trouble = "cannot capture heartbeats: " + why;
            return;
        }
        const auto heard = [&](const HeardPacket& packet) { take_packet(packet, *keys); };
        const MonoTime begin = runtime::now(), end = begin + listening_time();
        for (unsigned n = 0; n < kQuestions; n++) {
            for (const Question& q : questions_) {
                AddressFacts& a = facts_.addresses[q.address];
                const auto asked = listener->ask(*q.interface, q.own, q.target);
                if (asked)
                    a.interface = q.interface->name;
                else
                    a.not_asked = asked.error().text;
            }
            listener->listen(std::min(end, runtime::now() + kBetweenQuestions), heard);
        }
        listener->listen(end, heard);
        facts_.seconds = std::chrono::duration<double>(runtime::now() - begin).count();
        facts_.missed = listener->missed();
        note_holders(*listener);
    }

    void note_holders(NetListener& listener) {
        std::vector<AskedAddress> asked;
        for (const Question& q : questions_) {
            asked.push_back({q.interface, q.own, q.target});
            if (!facts_.status) continue;
            const auto& groups = facts_.status->groups;
            const auto group =
                std::ranges::find(groups, facts_.addresses[q.address].group, &GroupSummary::name);
            if (group != groups.end() && !group->visited_ports.empty())
                asked.back().port = static_cast<std::uint16_t>(*group->visited_ports.begin());
        }
        const auto found = find_holders(listener, asked, loaded_.settings.gate_ignore);
        for (std::size_t i = 0; i < found.size(); ++i) {
            AddressFacts& address = facts_.addresses[questions_[i].address];
            address.answered = found[i].hosts;
            address.network = found[i].network;
        }
    }

    [[nodiscard]] Duration listening_time() const {
        if (options_.seconds > 0) return std::chrono::seconds(options_.seconds);
        return std::clamp<Duration>(4 * loaded_.settings.keepalive, 2s, 10s);
    }

    void take_packet(const HeardPacket& packet, const wire::KeyRing& keys) {
        for (MediumFacts& m : facts_.media) {
            const LocalInterface* interface = find_interface(here_, m.interface);
            if (interface == nullptr || interface->index != packet.interface) continue;
            const auto datagram = udp_to(m.port, packet.bytes);
            if (!datagram) continue;
            if (packet.sent_here)
                m.sent++;
            else
                take_frame(*datagram, packet.from, keys, m);
        }
    }

    void take_frame(const SeenDatagram& datagram, const MacAddress& mac, const wire::KeyRing& keys,
                    MediumFacts& m) {
        // Heartbeat itself is still there: named as what it is.
        const std::string_view bytes(reinterpret_cast<const char*>(datagram.payload.data()),
                                     datagram.payload.size());
        if (wire::is_heartbeat_frame(bytes)) return take_old_frame(datagram, bytes, keys, m);
        const auto frame = wire::open(datagram.payload, keys);
        std::string node;
        // A rank in another list of nodes does not tell the sender's name.
        if (frame && frame->header.cluster == wire::cluster_digest(loaded_.settings.nodes)) {
            const std::size_t r = rank(frame->header.sender);
            if (r >= loaded_.settings.nodes.size() || frame->header.sender == loaded_.self) return;
            node = loaded_.settings.nodes[r];
            facts_.nodes_at[mac] = node;
        }
        SenderFacts* sender = sender_of(datagram.from.to_string(), node, m);
        if (sender == nullptr) return;
        if (node.empty()) {
            sender->has_other_nodes = sender->has_other_nodes || frame.has_value();
            sender->refused[frame ? "the sender has other 'node' lines in ha.cf"
                                  : wire::to_string(frame.error())]++;
            return;
        }
        sender->node = node;
        sender->keys[datagram.payload[5]]++;  // genuine: the key's place in the header
    }

    static void take_old_frame(const SeenDatagram& datagram, std::string_view bytes,
                               const wire::KeyRing& keys, MediumFacts& m) {
        SenderFacts* sender = sender_of(datagram.from.to_string(), "", m);
        if (sender == nullptr) return;
        const auto frame = wire::open_heartbeat_frame(bytes, keys);
        sender->refused[frame ? fmt::format("{} still runs Heartbeat", frame->node)
                              : frame.error()]++;
    }

    // None: too many.
    static SenderFacts* sender_of(const std::string& from, const std::string& node,
                                  MediumFacts& m) {
        const auto it = std::ranges::find_if(m.senders, [&](const SenderFacts& s) {
            return s.from == from && (s.node.empty() || node.empty() || s.node == node);
        });
        if (it != m.senders.end()) return &*it;
        if (m.senders.size() >= kMostSenders) return nullptr;
        m.senders.push_back({from, node, {}, {}});
        return &m.senders.back();
    }

    void read_filter() {
        std::string text;
        std::size_t lines = 0;
        runtime::EventLoop loop;
        std::optional<runtime::ExitStatus> end;
        auto child = runtime::ChildProcess::start(
            loop,
            {.argv = {"/usr/sbin/nft", "list", "ruleset"},
             .environment = {"LC_ALL=C", "PATH=/usr/sbin:/usr/bin:/sbin:/bin"},
             .timeout = 10s,
             .grace = 1s,
             .is_ordinary = true},
            {.on_line =
                 [&](std::string_view line) noexcept {
                     if (lines++ < kMostLines) text.append(line).append("\n");
                 },
             .on_exit = [&](const runtime::ExitStatus& status) noexcept { end = status; }});
        if (!child) {
            facts_.no_filters = child.error().text;
            return;
        }
        while (!end)
            loop.wait();
        if (!end->ok()) {
            facts_.no_filters = "'nft list ruleset' failed with the message \"" +
                                text.substr(0, text.find('\n')) + "\"";
            return;
        }
        std::vector<std::uint16_t> ports;
        for (const MediumFacts& m : facts_.media) {
            if (!m.note.empty() || std::ranges::find(ports, m.port) != ports.end()) continue;
            ports.push_back(m.port);
            for (FilterLine& line : filter_lines(text, m.port))
                if (std::ranges::find(facts_.filters, line) == facts_.filters.end())
                    facts_.filters.push_back(std::move(line));
        }
    }

    const Options& options_;
    config::Loaded loaded_;
    const std::vector<LocalInterface> here_;
    std::vector<Question> questions_;
    NetFacts facts_;
};

}  // namespace

std::map<std::string, std::string> heartbeat_senders(const Options& options) {
    NetLook look(options, config::load_directory(options.config_dir),
                 read_local_interfaces().value_or(std::vector<LocalInterface>()));
    std::map<std::string, std::string> nodes;
    // A frame names its sender by rank, which an edit on disk may have changed.
    const auto status = control::present_status(options.run_dir);
    if (!status || !std::ranges::equal(status->nodes, look.nodes(), {}, &NodeSummary::name))
        return nodes;
    for (const MediumFacts& medium : look.take_media())
        for (const SenderFacts& sender : medium.senders)
            if (!sender.node.empty()) nodes[sender.from] = sender.node;
    return nodes;
}

ExitCode run_net(const Options& options) {
    config::Loaded loaded = config::load_directory(options.config_dir);
    if (!loaded.ok())
        fail(ExitCode::kBadConfig,
             "the configuration has errors, or is not readable: see 'hactl check'");
    auto here = must(read_local_interfaces(), ExitCode::kLost);
    const NetFacts facts = NetLook(options, std::move(loaded), std::move(here)).take();
    const NetReport found = report(facts);
    fmt::print("{}", options.json ? net_json(facts, found) : found.text);
    return found.troubles == 0 ? ExitCode::kDone : ExitCode::kTrouble;
}

}  // namespace hb::hactl
