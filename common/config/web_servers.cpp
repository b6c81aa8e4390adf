#include "common/config/web_servers.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <map>

#include "common/base/text.hpp"
#include "common/config/address_spec.hpp"
#include "common/config/files_lines.hpp"
#include "common/config/resolved.hpp"
#include "common/config/services.hpp"
#include "common/config/values.hpp"

namespace hb::config {
namespace {

// "10.0.0.5", "10.0.0.5:80", "[fd00::5]:80", and HAProxy's "ipv6@fd00::5:80"
bool is_endpoint_at(std::string_view word, const IpAddress& address) {
    std::string plain(word.substr(word.find('@') + 1));
    std::erase_if(plain, [](char c) { return c == '[' || c == ']' || c == '"' || c == '\''; });
    return IpAddress::parse(plain) == address ||
           IpAddress::parse(plain.substr(0, plain.rfind(':'))) == address;
}

// They are in lower case, and only blanks separate their words.
std::vector<std::string> server_statements(std::string_view text) {
    std::vector<std::string> all;
    for (const std::string_view line : split(text, '\n'))
        for (const std::string_view part : split(line.substr(0, line.find('#')), ';')) {
            all.push_back(to_lower(std::string(part.substr(part.rfind('{') + 1))));
            std::ranges::replace_if(
                all.back(), [](char c) { return c == '\t' || c == '\r' || c == ','; }, ' ');
        }
    return all;
}

// "500", "30s", or nginx's "1m 30s". Returns zero for anything else.
Duration server_time(std::string_view text, Duration bare_unit) {
    const std::map<std::string_view, Duration> units = {
        {"", bare_unit}, {"us", 1us}, {"ms", 1ms}, {"s", 1s}, {"m", 1min}, {"h", 1h}, {"d", 24h}};
    const auto take = [&text](std::string_view characters) {
        const std::string_view taken = text.substr(0, text.find_first_not_of(characters));
        text.remove_prefix(taken.size());
        return taken;
    };
    constexpr Duration kAsGoodAsNone = 24h;  // the sum must not overflow
    Duration sum{};
    take(" '\"");
    do {
        const auto number = whole_number<std::uint32_t>(take("0123456789"));
        const auto unit = units.find(take("abcdefghijklmnopqrstuvwxyz"));
        if (!number || unit == units.end()) return {};
        if (*number > (kAsGoodAsNone - sum) / unit->second) return Duration::max();
        sum += *number * unit->second;
        take(" '\"");
    } while (!text.empty());
    return sum == Duration{} ? Duration::max() : sum;  // both servers take 0 for no limit
}

bool statement_binds(const std::string& text, const IpAddress& address) {
    std::vector<std::string_view> words = split(text, ' ');
    std::erase(words, "");
    // With these options, HAProxy and Apache bind an address that the host lacks.
    if (words.empty() || text.contains(" transparent") || text.contains("freebind")) return false;
    return (words.front() == "listen" || words.front() == "bind") &&
           std::ranges::any_of(words,
                               [&](std::string_view w) { return is_endpoint_at(w, address); });
}

}  // namespace

const KnownProgram* web_server_named(std::string_view word) {
    if (word.ends_with(".service")) word = word.substr(0, word.rfind('.'));
    for (const KnownProgram& server : kKnownWebServers)
        if (word == server.name) return &server;
    return nullptr;
}

bool suits_a_drain(std::string_view unit) {
    return known_program(unit).suits_a_drain;
}

bool is_named_by(const std::string& word, const Group& group) {
    HealthCheck named;  // a group has the same names in both lines
    named.groups = {word};
    return is_check_of(named, group);
}

std::vector<Service> services_against_drain(const Settings& settings, const Group& group) {
    if (std::ranges::any_of(settings.drained,
                            [&](const auto& word) { return is_named_by(word, group); }))
        return {};
    std::vector<Service> services = services_of(settings, group);
    std::erase_if(services, [](const Service& one) { return suits_a_drain(one.unit); });
    return services;
}

bool can_let_clients_go(std::string_view unit) {
    const KnownProgram* const server = web_server_named(unit);
    return server != nullptr && server->reload != nullptr;
}

std::vector<std::string> units_to_reload(const Settings& settings, const Group& group) {
    std::vector<std::string> units;
    const auto add = [&units](const std::string& unit) {
        if (unit.ends_with(".service") && can_let_clients_go(unit) &&
            !std::ranges::contains(units, unit))
            units.push_back(unit);
    };
    for (const Service& service : services_of(settings, group))
        if (service.runs_on_all_hosts()) add(service.unit);
    // A pair that has come from keepalived may have checks of other kinds.
    for (const FilesLine& line : files_of(settings, group))
        if (line.reloads_everywhere) add(line.reload);
    return units;
}

std::vector<FilesLine> files_of_server(const std::vector<FilesLine>& lines,
                                       const KnownProgram& server) {
    const auto is_its_directory = [&](const std::string& path) {
        return web_server_named(path.substr(path.rfind('/') + 1)) == &server;
    };
    std::vector<FilesLine> found;
    std::ranges::copy_if(lines, std::back_inserter(found), [&](const FilesLine& line) {
        return line.reload.contains(server.name) ||
               std::ranges::any_of(line.paths, is_its_directory);
    });
    return found;
}

Duration stop_timeout_in(std::string_view text, const GentleReload& reload) {
    Duration shortest = Duration::max();
    for (const std::string& statement : server_statements(text)) {
        std::string_view rest = statement;
        rest.remove_prefix(std::min(rest.find_first_not_of(' '), rest.size()));
        if (take_until(rest, ' ') == reload.stop_timeout)
            shortest = std::min(shortest, server_time(rest, reload.bare_unit));
    }
    return shortest;
}

// The old workers make no health checks, so they would not end the sessions of a server that goes
// down. A state file is written by the unit's own reload, which a bare signal skips.
std::string word_against_reload(std::string_view text) {
    for (const std::string& statement : server_statements(text))
        for (const std::string_view word : split(statement, ' '))
            if (word == "shutdown-sessions" || word == "shutdown-backup-sessions" ||
                word.starts_with("server-state-") || word == "load-server-state-from-file")
                return std::string(word);
    return {};
}

std::string state_against_reload(std::string_view answer) {
    // The columns and bits of version 1, as HAProxy's management guide lists them.
    enum Column : std::uint8_t {
        kBackend = 1,
        kName = 3,
        kAdmin = 6,
        kWeight,
        kInitial,
        kCheck = 13
    };
    constexpr unsigned kMaintenance = 0x01, kConfiguredOff = 0x04, kDrain = 0x08;
    constexpr unsigned kHasCheck = 0x02, kChecks = 0x04;
    constexpr const char* kUnknown = "HAProxy does not tell the state of its servers";
    if (take_until(answer, '\n') != "1") return kUnknown;
    for (const std::string_view line : split(answer, '\n')) {
        if (line.empty() || line.starts_with('#')) continue;
        const std::vector<std::string_view> fields = split(line, ' ');
        if (fields.size() <= kCheck) return kUnknown;
        const auto admin = whole_number<unsigned>(fields[kAdmin]);
        const auto check = whole_number<unsigned>(fields[kCheck]);
        if (!admin || !check) return kUnknown;
        if (((*admin & kMaintenance) != 0) != ((*admin & kConfiguredOff) != 0) ||
            (*admin & kDrain) != 0 || fields[kWeight] != fields[kInitial] ||
            (*check & (kHasCheck | kChecks)) == kHasCheck)
            return fmt::format("HAProxy would forget what was set for its server {}/{}",
                               fields[kBackend], fields[kName]);
    }
    return {};
}

bool binds_address(std::string_view text, const IpAddress& address) {
    return std::ranges::any_of(server_statements(text), [&](const std::string& statement) {
        return statement_binds(statement, address);
    });
}

std::vector<std::string> addresses_after_web_server(const Group& group) {
    std::vector<std::string> later;
    bool has_server = false;
    for (const Resource& resource : group.resources) {
        has_server = has_server || web_server_named(unit_of(resource)) != nullptr;
        if (const auto spec = address_of(resource); spec && has_server)
            later.push_back(spec->address.to_string());
    }
    return later;
}

}  // namespace hb::config
