#include "tools/hactl/setup/join_talk.hpp"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "common/base/text.hpp"
#include "common/compat/releases.hpp"
#include "common/config/check_target.hpp"

namespace hb::hactl {

namespace {

using Talk = nlohmann::json;

constexpr std::size_t kMostSentenceBytes = 2000;
constexpr const char* kAnotherVersion = "the other host has a different version of ha-suite";

std::string message_of(const Talk& talk) {
    return talk.dump(-1, ' ', false, Talk::error_handler_t::replace);
}

std::string sentence_in(const Talk& talk) {
    return shortened(talk.get<std::string>(), kMostSentenceBytes);
}

// Names of hosts and interfaces are written into ha.cf.
bool is_one_word(const std::string& name) {
    return !name.empty() && !name.contains(' ') && is_plain_text(name);
}

Result<LocalInterface> interface_in(const Talk& talk) {
    LocalInterface interface;
    interface.name = talk.at("name");
    interface.up = talk.at("up");
    interface.can_arp = talk.at("can_arp");
    if (!is_one_word(interface.name)) return failure(kAnotherVersion);
    for (const Talk& one : talk.at("addresses")) {
        const auto address = IpAddress::parse(one.at("address").get<std::string>());
        const Talk& prefix = one.at("prefix");
        if (!address || !prefix.is_number_unsigned() ||
            prefix.get<std::uint64_t>() > (address->is_v4() ? 32U : 128U))
            return failure(kAnotherVersion);
        interface.addresses.push_back({*address, prefix.get<unsigned>(), ""});
    }
    return interface;
}

}  // namespace

bool holds_keys(std::string_view name) {
    return name == "authkeys" || name == config::kWitnessKeyFile;
}

std::string joiner_message(const HostFacts& facts) {
    Talk interfaces = Talk::array();
    for (const LocalInterface& one : facts.interfaces) {
        Talk addresses = Talk::array();
        for (const LocalAddress& a : one.addresses)
            addresses.push_back({{"address", a.address.to_string()}, {"prefix", a.prefix}});
        interfaces.push_back({{"name", one.name},
                              {"up", one.up},
                              {"can_arp", one.can_arp},
                              {"addresses", addresses}});
    }
    // Without these flags, 0.5.0 would take this host for an older one.
    return message_of({{"name", facts.name},
                       {"interfaces", interfaces},
                       {"keeps_closed", true},
                       {"tries_links", true},
                       {"tries_unicast", true},
                       {"keeps_group_files", true},
                       {"knows_web_pairs", true},
                       {"knows_probes", true},
                       {"knows_local_data", true},
                       {"follows_changes", true}});
}

Result<Joiner> parse_joiner(std::string_view message) try {
    const Talk talk = Talk::parse(message);
    if (!talk.value("knows_probes", false))
        return failure(std::string("the joining host needs ha-suite ") + kOldestRelease +
                       " or later");
    Joiner joiner{{talk.at("name"), {}}, talk.value("knows_local_data", false)};
    if (!is_one_word(joiner.facts.name))
        return failure(
            "the name of the joining host must be a single word. Check it with 'uname -n'");
    for (const Talk& one : talk.at("interfaces")) {
        auto interface = interface_in(one);
        if (!interface) return std::unexpected(interface.error());
        joiner.facts.interfaces.push_back(std::move(*interface));
    }
    return joiner;
} catch (const Talk::exception&) {
    return failure(kAnotherVersion);
}

std::string lacks_local_data(const Joiner& joiner) {
    return joiner.facts.name +
           " runs an older version of ha-suite, which knows neither 'local_data' nor a 'drain' or "
           "'auto_failback' line with groups. Upgrade ha-suite on that host";
}

Result<void> check_release(const Joiner& joiner, const config::Settings& settings) {
    if (!joiner.knows_local_data &&
        !(settings.local_data.empty() && settings.drained.empty() && settings.failing_back.empty()))
        return failure(lacks_local_data(joiner));
    return {};
}

Result<std::string> files_message(const Files& files, const Trial& trial,
                                  const std::vector<std::uint64_t>& group_files) {
    Talk texts = Talk::object();
    Talk open = Talk::array();
    for (const auto& [name, file] : files) {
        texts[name] = file.text;
        if (Talk::parse(message_of(texts[name])) != texts[name])
            return failure(name +
                           " must be in UTF-8, including its comments: convert it with iconv");
        if (file.is_open) open.push_back(name);
    }
    return message_of({{"files", texts},
                       {"open", open},
                       {"group_files", group_files},
                       {"trial", trial.word},
                       {"tries_unicast", true},
                       {"drops_silent", trial.drops_silent}});
}

std::string refusal_message(const std::string& why) {
    return message_of({{"refused", why}});
}

Result<Files> parse_files(std::string_view message) try {
    const Talk talk = Talk::parse(message);
    if (talk.contains("refused")) return failure(sentence_in(talk.at("refused")));
    std::vector<std::string> open;
    if (talk.contains("open")) talk.at("open").get_to(open);
    Files files;
    for (const auto& [name, text] : talk.at("files").items()) {
        if (!std::ranges::contains(kGivenFiles, name)) return failure(kAnotherVersion);
        const bool is_open = !holds_keys(name) && std::ranges::contains(open, name);
        files[name] = {text.get<std::string>(), is_open};
    }
    return files;
} catch (const Talk::exception&) {
    return failure(kAnotherVersion);
}

Trial parse_trial(std::string_view message) try {
    constexpr std::size_t kMostWordBytes = 64;
    const Talk talk = Talk::parse(message);
    if (!talk.value("tries_unicast", false)) return {};
    return {talk.value("trial", std::string()).substr(0, kMostWordBytes),
            talk.value("drops_silent", false)};
} catch (const Talk::exception&) {
    return {};
}

std::vector<std::uint64_t> parse_group_files(std::string_view message) try {
    const Talk talk = Talk::parse(message);
    std::vector<std::uint64_t> all;
    for (const Talk& one : talk.at("group_files"))
        if (one.is_number_unsigned()) all.push_back(one.get<std::uint64_t>());
    return all;
} catch (const Talk::exception&) {
    return {};
}

std::string problems_message(const std::vector<std::string>& problems) {
    return message_of({{"problems", problems}});
}

Result<std::vector<std::string>> parse_problems(std::string_view message) try {
    const Talk talk = Talk::parse(message);
    if (!talk.at("problems").is_array()) return failure(kAnotherVersion);
    std::vector<std::string> problems;
    for (const Talk& problem : talk.at("problems"))
        problems.push_back(sentence_in(problem));
    return problems;
} catch (const Talk::exception&) {
    return failure(kAnotherVersion);
}

std::string heard_message(const std::vector<bool>& links) {
    return message_of({{"heard", links}});
}

Result<std::vector<bool>> parse_heard(std::string_view message) try {
    return Talk::parse(message).at("heard").get<std::vector<bool>>();
} catch (const Talk::exception&) {
    return failure(kAnotherVersion);
}

std::string start_message(std::uint64_t change) {
    return message_of({{"start", true}, {"change", change}});
}

Result<std::uint64_t> parse_start(std::string_view message) try {
    const Talk talk = Talk::parse(message);
    if (talk.contains("refused")) return failure(sentence_in(talk.at("refused")));
    if (!talk.at("start").get<bool>()) return failure(kAnotherVersion);
    return talk.value("change", std::uint64_t{0});
} catch (const Talk::exception&) {
    return failure(kAnotherVersion);
}

}  // namespace hb::hactl
