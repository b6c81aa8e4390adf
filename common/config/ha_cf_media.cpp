// Media: `udpport`, `bcast`, `ucast`, `mcast`, their IPv6 kin, `serial` and `baud`.
#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "common/base/limits.hpp"
#include "common/config/address_spec.hpp"
#include "common/config/ha_cf_parser.hpp"
#include "common/config/values.hpp"

namespace hb::config {
namespace {

struct Kind {
    MediumKind kind;
    std::string_view directive;
};
constexpr Kind kKinds[] = {
#define HB_MEDIUM(kind, number, directive, file) {MediumKind::kind, #directive},
#include "common/config/media.def"
#undef HB_MEDIUM
};

std::string_view directive_of(MediumKind kind) {
    return std::ranges::find(kKinds, kind, &Kind::kind)->directive;
}

MediumKind kind_of(const Directive& directive) {
    return std::ranges::find(kKinds, directive.name, &Kind::directive)->kind;
}

bool is_multicast(const Medium& m) {
    return m.kind == MediumKind::kMcast || m.kind == MediumKind::kMcast6;
}

// What tells one medium from the others of its kind.
std::string medium_words(const Medium& m) {
    if (is_multicast(m)) return fmt::format("{} {} {}", m.interface, m.group.to_string(), m.port);
    return m.peer.empty() ? m.interface : m.interface + " " + m.peer;
}

std::string describe(const Medium& m) {
    return fmt::format("{} {}", directive_of(m.kind), medium_words(m));
}

// A group that leaves the host: all of IPv4's, and of IPv6 those of link scope and wider, up to
// global.
bool is_good_group(const std::optional<IpAddress>& group, bool v6) {
    if (!group || group->is_v4() == v6) return false;
    if (!v6) return (group->bytes[0] & 0xf0) == 0xe0;
    const int scope = group->bytes[1] & 0x0f;
    return group->bytes[0] == 0xff && scope >= 2 && scope <= 0xe;
}

}  // namespace

bool uses_udpport(const Medium& medium) {
    return medium.kind == MediumKind::kBcast || medium.kind == MediumKind::kUcast ||
           medium.kind == MediumKind::kUcast6;
}

// `udpport` and `baud` stand before what they hold for; the rate is the same for all lines.
void print_media(const Settings& s, CanonicalText& text) {
    const Medium usual;
    const auto first = std::ranges::find_if(s.media, uses_udpport);
    std::uint16_t port = first == s.media.end() ? s.udpport : first->port;
    text.add_value("udpport", std::to_string(port), port == usual.port);
    const auto line = std::ranges::find(s.media, MediumKind::kSerial, &Medium::kind);
    if (line != s.media.end())
        text.add_value("baud", std::to_string(line->baud), line->baud == usual.baud);
    for (const Medium& m : s.media) {
        if (uses_udpport(m) && m.port != port) {
            port = m.port;
            text.add("udpport", std::to_string(port));
        }
        std::string words = medium_words(m);
        if (is_multicast(m)) words += fmt::format(" {} {}", m.ttl, m.loop ? 1 : 0);
        text.add(directive_of(m.kind), std::move(words), m.position);
    }
}

// As Heartbeat gave it: the port is that of the media below the line. What stands above has another
// one for good, also on a node that still runs Heartbeat.
void HaCfParser::take_udpport(const Statement& s) {
    const std::optional<unsigned> port = number(s);
    if (!port) return;
    out_.settings.udpport = static_cast<std::uint16_t>(*port);
    const auto early = std::ranges::find_if(out_.settings.media, uses_udpport);
    if (early == out_.settings.media.end()) return;
    if (early->port != out_.settings.udpport) {
        late_udpports_.push_back({s.name.at, out_.settings.udpport});
        return;
    }
    diagnostics_.warning(
        s.name.at,
        fmt::format(
            "'udpport' does not apply to the link '{}' at {}, because the link comes earlier in "
            "the file. This does no harm now, because the link already uses the same port",
            describe(*early), to_string(early->position)));
}

void HaCfParser::settle_udpport() {
    const std::vector<Medium>& media = out_.settings.media;
    const auto first = std::ranges::find_if(media, uses_udpport);
    if (first == media.end()) return;
    for (const auto& [at, port] : late_udpports_) {
        const bool has_effect = std::ranges::any_of(media, [&](const Medium& m) {
            return uses_udpport(m) && m.port == port && m.position.line > at.line;
        });
        const std::string above = fmt::format(
            "'{}' at {} comes before this line, so it uses port {} (as it did in Heartbeat)",
            describe(*first), to_string(first->position), first->port);
        diagnostics_.warning(
            at,
            has_effect
                ? fmt::format("'udpport {}' applies only to the links that come after it in ha.cf. "
                              "The link {}",
                              port, above)
                : fmt::format("'udpport {}' has no effect. The link {}. Move this line above "
                              "the links to change their port, or remove it",
                              port, above));
    }
    for (const Medium& m : media)
        if (uses_udpport(m)) out_.settings.udpport = m.port;
}

void HaCfParser::add_medium(Medium medium) {
    std::vector<Medium>& media = out_.settings.media;
    const auto first = std::ranges::find(media, describe(medium), describe);
    if (first != media.end()) {
        const std::string twice = fmt::format("'{}' is given twice, first at {}", describe(medium),
                                              to_string(first->position));
        if (first->ttl == medium.ttl && first->loop == medium.loop)
            diagnostics_.warning(medium.position, twice + "; the duplicate is ignored");
        else
            diagnostics_.error(medium.position,
                               twice + ", with a different ttl, hops or loop value");
        return;
    }
    if (media.size() == limits::kMedia) {
        diagnostics_.error_once(
            medium.position,
            fmt::format("too many heartbeat links: the limit is {}", limits::kMedia));
        return;
    }
    media.push_back(std::move(medium));
}

void HaCfParser::take_bcast(const Statement& s) {
    for (const Word& word : s.words) {
        if (const auto bad = bad_interface(word.text)) {
            bad_value(s, word.at, bad->text);
            continue;
        }
        Medium medium;
        medium.kind = MediumKind::kBcast;
        medium.interface = word.text;
        medium.port = out_.settings.udpport;
        medium.position = word.at;
        add_medium(std::move(medium));
    }
}

// `ucast` and `ucast6`. The interface is the scope of a link-local IPv6 address, and Heartbeat
// wanted it written twice.
void HaCfParser::take_ucast(const Statement& s) {
    const std::string_view kind = s.directive->name;
    const bool v6 = kind == "ucast6";
    const Word& device = s.words[0];
    if (const auto bad = bad_interface(device.text)) {
        bad_value(s, device.at, bad->text);
        return;
    }
    if (s.words.size() < 2) {
        broken(s, device.at,
               fmt::format("{}: [{}] missing target IP address/hostname. Write the peer's address "
                           "after the name of the interface",
                           kind, device.text));
        return;
    }
    if (s.words.size() > 2) {
        broken(s, s.words[2].at,
               fmt::format("unexpected word '{}': a '{}' line takes only one host",
                           printable(s.words[2].text), kind));
        return;
    }
    const Word& word = s.words[1];
    const std::string_view text = word.text;
    const std::size_t percent = v6 ? text.find('%') : std::string_view::npos;
    const std::string_view host = text.substr(0, percent);
    if (const auto bad = v6 ? bad_host_v6(host) : bad_host(host)) {
        bad_value(s, word.at, bad->text);
        return;
    }
    const auto address = IpAddress::parse(host);
    if (percent != std::string_view::npos && (!address || text.substr(percent + 1) != device.text))
        return bad_value(
            s, word.at,
            fmt::format(
                "in '{}', the '%' must follow an IPv6 address and name the same interface as the "
                "rest of the line. The '%' part is optional, so you can write '{} {} {}'",
                printable(text), kind, device.text, printable(host)));
    Medium medium;
    medium.kind = kind_of(*s.directive);
    medium.interface = device.text;
    // As it is printed: one IPv6 address is written in many ways.
    medium.peer = v6 && address ? address->to_string() : to_lower(host);
    medium.port = out_.settings.udpport;
    medium.position = device.at;
    add_medium(std::move(medium));
}

void HaCfParser::take_mcast(const Statement& s) {
    const bool v6 = s.directive->name == "mcast6";
    const std::string_view kind = s.directive->name;
    const std::string_view limit = v6 ? "hops" : "ttl";
    const std::array<std::string_view, 5> fields = {"interface", "multicast address", "port", limit,
                                                    "loop"};
    if (s.words.size() < fields.size()) {
        broken(s, s.words.back().at,
               fmt::format("{} [{}] missing {}; the syntax is '{} {}'", kind,
                           printable(s.words[0].text), fields[s.words.size()], kind,
                           s.directive->syntax));
        return;
    }
    if (s.words.size() > fields.size()) {
        broken(s, s.words[5].at,
               fmt::format("unexpected word '{}'; the syntax is '{} {}'",
                           printable(s.words[5].text), kind, s.directive->syntax));
        return;
    }
    const auto interface_error = bad_interface(s.words[0].text);
    if (interface_error) bad_value(s, s.words[0].at, interface_error->text);
    const auto group = IpAddress::parse(s.words[1].text);
    const bool group_ok = is_good_group(group, v6);
    if (!group_ok)
        broken(s, s.words[1].at,
               fmt::format(
                   "{} [{}] bad addr [{}]: {}", kind, printable(s.words[0].text),
                   printable(s.words[1].text),
                   v6 ? "use a multicast address from ff02:: to ff0e:: or from ff12:: to ff1e::"
                      : "use a multicast address from 224.0.0.0 to 239.255.255.255"));
    const auto port = parse_number(s.words[2].text, 1, 65535);
    if (!port) broken(s, s.words[2].at, "the port " + port.error().text);
    const auto ttl = parse_number(s.words[3].text, 0, 255);
    if (!ttl)
        broken(s, s.words[3].at,
               fmt::format("bad {} [{}]: {}", limit, printable(s.words[3].text), ttl.error().text));
    const auto loop = parse_number(s.words[4].text, 0, 1);
    if (!loop) broken(s, s.words[4].at, "the loop value " + loop.error().text);
    if (interface_error || !group_ok || !port || !ttl || !loop) return;
    if (*ttl == 0)
        diagnostics_.warning(s.words[3].at,
                             fmt::format("{} is set to 0, so heartbeats never leave this host",
                                         v6 ? "hops" : "ttl"));

    Medium medium;
    medium.kind = kind_of(*s.directive);
    medium.interface = s.words[0].text;
    medium.group = *group;
    medium.port = static_cast<std::uint16_t>(*port);
    medium.ttl = static_cast<std::uint8_t>(*ttl);
    medium.loop = *loop == 1;
    medium.position = s.words[0].at;
    add_medium(std::move(medium));
}

void HaCfParser::take_serial(const Statement& s) {
    for (const Word& word : s.words) {
        if (!word.text.starts_with('/')) {
            bad_value(s, word.at,
                      fmt::format("'{}' is not an absolute path", printable(word.text)));
            continue;
        }
        if (word.text.size() > limits::kLinkNameBytes) {
            bad_value(s, word.at,
                      fmt::format(
                          "'{}' is longer than {} characters; use a shorter symbolic link in /dev",
                          printable(word.text), limits::kLinkNameBytes));
            continue;
        }
        Medium medium;
        medium.kind = MediumKind::kSerial;
        medium.interface = word.text;
        medium.port = 0;
        medium.baud = baud_;
        medium.position = word.at;
        add_medium(std::move(medium));
    }
}

// The rate of all lines; Heartbeat read it at the first `serial`, and what stood below that had no
// effect.
void HaCfParser::take_baud(const Statement& s) {
    const std::optional<std::size_t> rate = choice(s);
    if (!rate) return;
    const auto baud =
        static_cast<unsigned>(*parse_number(s.directive->words()[*rate], 1, 1'000'000));
    const auto early = std::ranges::find(out_.settings.media, MediumKind::kSerial, &Medium::kind);
    if (early == out_.settings.media.end()) {
        baud_ = baud;
        return;
    }
    if (early->baud == baud) return;
    diagnostics_.warning(
        s.name.at, fmt::format("'baud {}' has no effect, because it comes after 'serial {}' at {}. "
                               "That link uses {} baud, as it did in Heartbeat. Remove the 'baud' "
                               "line, or put it before all 'serial' lines on both nodes",
                               baud, early->interface, to_string(early->position), early->baud));
}

}  // namespace hb::config
