#include "common/config/web_servers.hpp"

#include <algorithm>

#include "common/base/text.hpp"
#include "common/config/address_spec.hpp"
#include "common/config/resolved.hpp"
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

bool statement_binds(std::string_view statement, const IpAddress& address) {
    std::string text = to_lower(std::string(statement.substr(statement.rfind('{') + 1)));
    std::ranges::replace_if(text, [](char c) { return c == '\t' || c == '\r' || c == ','; }, ' ');
    std::vector<std::string_view> words = split(text, ' ');
    std::erase(words, "");
    // With these options, HAProxy and Apache bind an address that the host lacks.
    if (words.empty() || text.contains(" transparent") || text.contains("freebind")) return false;
    return (words.front() == "listen" || words.front() == "bind") &&
           std::ranges::any_of(words,
                               [&](std::string_view w) { return is_endpoint_at(w, address); });
}

}  // namespace

const WebServer* web_server_named(std::string_view word) {
    if (word.ends_with(".service")) word = word.substr(0, word.rfind('.'));
    for (const WebServer& server : kKnownWebServers)
        if (word == server.name) return &server;
    return nullptr;
}

bool binds_address(std::string_view text, const IpAddress& address) {
    for (const std::string_view line : split(text, '\n'))
        for (const std::string_view statement : split(line.substr(0, line.find('#')), ';'))
            if (statement_binds(statement, address)) return true;
    return false;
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
