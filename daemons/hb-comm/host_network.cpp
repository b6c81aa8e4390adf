#include "daemons/hb-comm/host_network.hpp"

#include <fmt/format.h>
#include <sodium.h>
#include <strings.h>

#include <algorithm>
#include <cstdint>
#include <set>
#include <stdexcept>
#include <utility>

#include "common/config/secrets.hpp"
#include "common/runtime/interface_names.hpp"
#include "common/runtime/system_clock.hpp"
#include "common/wire/cluster_digest.hpp"
#include "common/wire/envelope.hpp"
#include "common/wire/heartbeat_frame.hpp"
#include "daemons/hb-comm/media/own_echo_filter.hpp"
#include "proto/codec.hpp"

namespace hb::comm {

namespace {

Result<wire::KeyRing> ring_of(const ipc::Setup& setup) {
    if (!setup.keys) return failure("no keys");
    auto ring = wire::KeyRing::make(*setup.keys);
    if (!ring) return failure(fmt::format("authkeys: {}", ring.error().text));
    return ring;
}

wire::KeyRing first_ring(const ipc::Setup& setup) {
    auto ring = ring_of(setup);
    if (!ring) throw std::runtime_error(ring.error().text);
    return std::move(*ring);
}

Session new_session(const ipc::Setup& setup) {
    return {.start = setup.incarnation.respawn, .nonce = ::randombytes_random()};
}

// An interface has one name here, whatever ha.cf calls it.
std::vector<config::Medium> by_kernel_names(std::vector<config::Medium> media) {
    for (config::Medium& medium : media)
        if (medium.kind != config::MediumKind::kSerial)
            medium.interface = runtime::kernel_name(medium.interface);
    return media;
}

}  // namespace

HostNetwork::HostNetwork(skeleton::Process& process, const ipc::Setup& setup)
    : process_(process),
      setup_(setup),
      self_(setup.self),
      node_names_(setup.settings.nodes),
      cluster_(wire::cluster_digest(node_names_)),
      session_(new_session(setup)),
      keys_(first_ring(setup)),
      short_way_(setup.settings.keepalive),
      plans_(plan_links(by_kernel_names(setup.settings.media))),
      logs_bad_frames_(setup.settings.log_badpack),
      bad_frames_timer_(process.loop(), [this]() noexcept { tell_bad_frames(); }),
      interfaces_(process.loop(), setup.settings,
                  [this](const std::string& name) noexcept { interface_changed(name); }),
      probes_(process, interfaces_.table(),
              wire::askers_mark(wire::cluster_digest(setup.settings.nodes)), setup.settings,
              [this](CommInput in) { on_input_(std::move(in)); }),
      pings_(process.loop(), process.logger(), setup.settings.pings,
             {.on_known = [this](std::uint32_t h) { on_input_(PingHostKnown{h, true}); },
              .on_answer = [this](const PingAsked& asked,
                                  int interface) { ping_answered(asked, interface); }}),
      media_context_(media_context()) {
    if (setup.settings.witness)
        witness_.emplace(
            process, setup, setup.keys->witness,
            [this](const FrameHeader& header, const WitnessFrame& frame, bool is_by_group) {
                on_input_(WitnessArrived{header, frame, is_by_group});
            },
            [this](WitnessSilence why) { on_input_(ipc::WitnessSilent{why}); });
}

MediumContext HostNetwork::media_context() {
    return {
        .loop = process_.loop(),
        .log = process_.logger(),
        .settings = setup_.settings,
        .reader = reader_,
        .on_socket = [this](int socket) { prepare_socket(socket); },
        .on_datagrams = [this](LinkId link, std::span<const Datagram> d) { datagrams(link, d); },
        .ask_for =
            [this](const std::string& device) { process_.tell_master(ipc::OpenLine{device}); },
        .on_carrier = [this](const std::string& device,
                             bool carrier) { on_input_(CarrierChanged{device, carrier}); },
        .seal =
            [this](const FrameHeader& header, const FrameBody& body) {
                return wire::seal(header, proto::encode(body), keys_);
            },
        .on_room = [this] { on_input_(LinkHasRoom{}); }};
}

// All media, then the core: its first frame leaves at once, on every link. (Serial lines come when
// hb-master has opened them.)
void HostNetwork::open(OnInput on_input) {
    on_input_ = std::move(on_input);
    std::set<std::string> names = interfaces_.table().names();
    for (std::size_t i = 0; i < plans_.size(); ++i) {
        media_.push_back(make_medium(media_context_, link_id(i), plans_[i]));
        if (plans_[i].kind != config::MediumKind::kSerial) names.insert(plans_[i].interface);
    }
    for (const std::string& name : names)
        open_media(name);
    for (const std::string& name : names)
        on_input_(CarrierChanged{name, interfaces_.table().state(name).carrier,
                                 interfaces_.table().state(name).index == 0});
    for (const auto& medium : media_)
        medium->start();
}

// Both at best: heartbeats come without either.
void HostNetwork::prepare_socket(int socket) {
    process_.enlarge_buffer(socket);
    [[maybe_unused]] const auto ignored = ignore_own_echo(socket, self_, session_);
}

std::string HostNetwork::prepare_settings(const ipc::Setup& fresh) {
    const auto ring = ring_of(fresh);
    if (!ring) return ring.error().text;
    if (std::string why = keys_cut_off(*ring); !why.empty()) return why;
    const std::vector<NodeId> lost =
        peer_ways_.cut_off(plans_, plan_links(by_kernel_names(fresh.settings.media)));
    if (lost.empty()) return {};
    return fmt::format(
        "with these links, this node would lose contact with {}. Add the new link or address "
        "beside the old one, and remove the old one when the new one works",
        node_names_.at(rank(lost.front())));
}

std::string HostNetwork::keys_cut_off(const wire::KeyRing& fresh) const {
    std::string text;
    for (const auto& [peer, key] :
         peer_keys_.not_heard_with(fresh, process_.now() - setup_.settings.deadtime))
        text += fmt::format(
            "{}{} signs with key {}, but the new authkeys {}", text.empty() ? "" : "; ",
            node_names_.at(rank(peer)), key,
            fresh.method(key) ? "defines that key differently" : "does not have that key");
    return text.empty() ? text
                        : text +
                              ". This node would reject heartbeats signed with that key. Keep the "
                              "old key in authkeys until every node signs with a new key";
}

void HostNetwork::adopt_settings(const ipc::Setup& /*before*/) {
    interfaces_.configure(setup_.settings);
    if (!setup_.keys) return;
    auto ring = ring_of(setup_);
    if (!ring)
        return process_.logger().log(Level::kError, "keys-refused",
                                     ring.error().text + "; the current keys stay in use");
    keys_ = std::move(*ring);
    peer_keys_.forget();
    process_.logger().log(
        Level::kInfo, "keys-read",
        fmt::format("Authentication keys read again: signing with key {} ({})",
                    keys_.signing_index(), wire::to_string(*keys_.method(keys_.signing_index()))));
}

// ---- inputs

// What waits in the sockets came in time: no peer is declared silent before it is read.
void HostNetwork::read_all() {
    if (!probes_.read_all()) on_input_(ArpMissed{});
    pings_.drain();
    if (witness_) witness_->drain();
    for (const auto& medium : media_)
        medium->drain();
}

void HostNetwork::line_opened(const std::string& device, runtime::UniqueFd line,
                              const std::string& problem) {
    for (const auto& medium : media_)
        if (medium->plan().interface == device) return medium->opened(std::move(line), problem);
}

void HostNetwork::open_media(const std::string& interface) {
    const InterfaceState state = interfaces_.table().state(interface);
    for (const auto& medium : media_)
        if (medium->plan().interface == interface) medium->interface_changed(state);
    probes_.interface_changed();
}

void HostNetwork::interface_changed(const std::string& name) {
    for (const LinkPlan& plan : plans_) {
        if (interfaces_.table().state(plan.interface).index != 0 ||
            runtime::kernel_name(plan.interface) != name || plan.interface == name)
            continue;
        process_.logger().log(
            Level::kWarn, "medium-other-name",
            fmt::format(
                "hb-comm is restarting, because interface {} has appeared under the name {}",
                plan.interface, name),
            {{"HB_LINK", name}});
        return process_.exit(1);
    }
    open_media(name);
    const InterfaceState state = interfaces_.table().state(name);
    on_input_(CarrierChanged{name, state.carrier, state.index == 0});
}

// `why` becomes a label of the metric bad_frames_total. Queries select by it, so the texts that
// callers pass must not be reworded. tools/hb-manual/journal-catalog.md explains each of them.
void HostNetwork::bad_frame(LinkId link, const std::optional<IpAddress>& from,
                            const std::string& why) {
    if (!logs_bad_frames_) return;
    std::vector<Event> events;
    bad_frames_.add(from ? from->to_string() : "the other end", plans_[index(link)].interface, why,
                    process_.now(), events);
    say_refused(events);
    bad_frames_timer_.arm(bad_frames_.next_deadline());
}

void HostNetwork::say_refused(const std::vector<Event>& events) {
    for (const Event& event : events) {
        process_.logger().log(event);
        const auto field = [&](std::string_view name) {
            return std::ranges::find(event.fields, name,
                                     &std::pair<std::string, std::string>::first)
                ->second;
        };
        std::uint64_t count = std::stoull(field("HB_COUNT"));
        for (std::size_t i = 0; i < plans_.size(); ++i)
            if (plans_[i].interface == field("HB_LINK"))
                on_input_(FramesRefused{.link = link_id(i),
                                        .from = field("HB_ADDRESS"),
                                        .reason = field("HB_REASON"),
                                        .count = std::exchange(count, 0)});
    }
}

void HostNetwork::tell_bad_frames() noexcept {
    std::vector<Event> events;
    bad_frames_.on_deadline(process_.now(), events);
    say_refused(events);
    bad_frames_timer_.arm(bad_frames_.next_deadline());
}

void HostNetwork::datagrams(LinkId link, std::span<const Datagram> datagrams) {
    for (const Datagram& d : datagrams) {
        LinkId belongs_to = link;
        if (!is_others_copy(plans_, d.to, belongs_to)) datagram(belongs_to, d);
    }
}

void HostNetwork::datagram(LinkId link, const Datagram& arrived) {
    const auto& [bytes, from, to] = arrived;
    if (wire::is_heartbeat_frame(bytes)) return old_heartbeat(link, bytes, from);
    auto opened = wire::open(bytes, keys_);
    // These two commands test the links. A late packet can reach a suite that has just started.
    if (!opened && (bytes.starts_with("hactl init ") || bytes.starts_with("hactl join "))) return;
    if (!opened) return bad_frame(link, from, wire::to_string(opened.error()));
    if (opened->header.sender != self_ && rank(opened->header.sender) < node_names_.size()) {
        if (!media_[index(link)]->hear(opened->header, to)) return;
        // A node that has just been removed still sends, under a rank that is now another node's.
        if (opened->header.cluster == cluster_) {
            peer_ways_.heard(opened->header.sender, link, from);
            peer_keys_.heard(opened->header.sender, wire::key_index_of(bytes), bytes,
                             process_.now());
        }
    }
    part(link, from, std::move(*opened));
}

void HostNetwork::old_heartbeat(LinkId link, std::string_view bytes,
                                std::optional<IpAddress> from) {
    const auto frame = wire::open_heartbeat_frame(bytes, keys_);
    if (!frame) return bad_frame(link, from, frame.error());
    if (frame->kind == wire::HeartbeatFrame::Kind::kOther) return;
    const auto named = std::ranges::find_if(node_names_, [&](const std::string& name) {
        return ::strcasecmp(name.c_str(), frame->node.c_str()) == 0;
    });
    if (named == node_names_.end())
        return bad_frame(link, from, "a frame of Heartbeat, of a node that ha.cf does not name");
    on_input_(OldHeartbeatSeen{
        .frame = {.node = node_id(static_cast<std::size_t>(named - node_names_.begin())),
                  .generation = frame->generation,
                  .sequence = frame->sequence,
                  .released = frame->kind == wire::HeartbeatFrame::Kind::kShutdown,
                  .deadtime = frame->deadtime},
        .link = link,
        .from = from});
}

void HostNetwork::part(LinkId link, std::optional<IpAddress> from, wire::OpenedPart part) {
    const FrameHeader header = part.header;
    // Our own, come back.
    if (header.sender == self_ && header.session == session_) {
        media_[index(link)]->echoed();
        return on_input_(PartHeard{link, header});
    }
    auto whole = reassembler_.add(std::move(part));
    if (!whole) {
        // One part shows that the link works. The last one is short, and passes a small MTU.
        if (header.part == 0 || header.part + 1 == header.parts) on_input_(PartHeard{link, header});
        return;
    }
    auto body = proto::decode<FrameBody>(whole->body);
    if (!body)
        return bad_frame(link, from,
                         fmt::format("authentic, but its body is refused: {}", body.error().text));
    on_input_(FrameArrived{link, whole->header, std::move(*body), from});
}

// An answer of a host outside is a control for G8, too.
void HostNetwork::ping_answered(const PingAsked& asked, int interface) {
    if (const auto name = interfaces_.table().name_of(interface)) on_input_(ControlHeard{*name});
    on_input_(PingReply{asked.host, asked.sequence});
}

// ---- actions

void HostNetwork::carry_out(SendFrame action, MonoTime lacking_since) {
    const SealedFrame sealed = datagrams_of(action, lacking_since);
    for (const auto& medium : media_)
        medium->send(action.header, action.body, sealed);
}

// Null: nothing leaves as datagrams now.
SealedFrame HostNetwork::datagrams_of(const SendFrame& frame, MonoTime lacking_since) {
    if (std::ranges::all_of(plans_, &LinkPlan::is_paced)) return nullptr;
    // hb-master shortens its parcels by itself when they are lost, and pages are short.
    if (frame.body.parcel || !frame.body.page.empty()) {
        auto sealed = media_context_.seal(frame.header, frame.body);
        if (!sealed) return nullptr;
        return std::make_shared<const std::vector<std::string>>(std::move(*sealed));
    }
    const MonoTime now = process_.now();
    if (short_way_.see(lacking_since, setup_.settings.deadtime, now)) say_short_way();
    if (!short_way_.is_short()) return seal(frame.header, frame.body);
    const std::size_t head = proto::encode(FrameBody{frame.body.head, {}, {}}).size();
    short_way_.offer(frame.header, frame.body, now);
    const auto shorter = short_way_.take(head, now);
    if (short_way_.more()) on_input_(LinkHasRoom{});
    return shorter ? seal(shorter->header, shorter->body) : nullptr;
}

SealedFrame HostNetwork::seal(const FrameHeader& header, const FrameBody& body) {
    auto sealed = media_context_.seal(header, body);
    if (!sealed) {
        process_.logger().log(Level::kError, "frame-too-large", sealed.error().text);
        return nullptr;
    }
    short_way_.sent(sealed->front().size());
    return std::make_shared<const std::vector<std::string>>(std::move(*sealed));
}

void HostNetwork::carry_out(const SendPing& action) {
    pings_.send({action.host, action.sequence});
}

void HostNetwork::link_changed(const ipc::LinkChanged& link) {
    peer_ways_.link_changed(link.peer, link.link, link.state.up);
    if (plans_[index(link.link)].is_paced()) return;
    if (!link.state.up)
        short_way_.peer_lost(link.peer, link.link, process_.now());
    else
        short_way_.peer_found(link.peer, link.link, process_.now());
}

void HostNetwork::say_short_way() {
    process_.logger().log(
        Level::kWarn, "long-frames-lost",
        "large heartbeat packets are being lost, because the path to another node has a smaller "
        "MTU than the interface. This node now keeps its heartbeat packets below 1280 bytes");
}

}  // namespace hb::comm
