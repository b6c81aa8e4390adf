#include "tools/keepalived/scripts.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cctype>
#include <utility>

namespace hb::keepalived {

namespace {

// In the order in which they are called.
constexpr std::array<std::pair<std::string_view, std::string_view>, 5> kNotifyKeywords = {{
    {"notify_master", "MASTER"},
    {"notify_backup", "BACKUP"},
    {"notify_fault", "FAULT"},
    {"notify_stop", "STOP"},
    {"notify", "any"},
}};

bool can_be_user(const std::string& name) {
    return !name.empty() && !name.starts_with('-') &&
           std::ranges::all_of(name, [](unsigned char c) {
               return std::isalnum(c) != 0 || c == '_' || c == '-' || c == '.' || c == '@';
           });
}

}  // namespace

Scripts::Scripts(const Block& globals, const Site& site, Ledger& ledger)
    : site_(site), ledger_(ledger), default_user_(site.script_user) {
    const Statement* const named = ledger.setting(globals, "script_user");
    if (const auto user = user_at(named, 1))
        default_user_ = *user;
    else
        ledger.leave_out(*named, Severity::kWarning,
                         "is left out, because it does not contain a valid user name");
}

std::optional<std::string> Scripts::user_at(const Statement* statement, std::size_t index) {
    if (statement == nullptr || statement->words.size() <= index) return default_user_;
    std::string user = ledger_.word(*statement, index);
    if (!can_be_user(user)) return std::nullopt;
    if (const std::string group = ledger_.word(*statement, index + 1);
        !group.empty() && group != user)
        ledger_.remarks().warning(statement->at,
                                  fmt::format("the Unix group '{}' is ignored. Scripts run with "
                                              "the Unix groups that the user {} belongs to",
                                              group, user));
    return user;
}

void Scripts::add_notify(const Statement& conf, const char* type, double priority,
                         std::vector<Script>& scripts) {
    for (const auto& [keyword, state] : kNotifyKeywords) {
        const Statement* const script =
            ledger_.setting(block_of(conf.block), keyword, Ledger::Wins::kFirst);
        if (script == nullptr) continue;
        std::vector<std::string> words = words_in(ledger_.word(*script, 1));
        if (words.empty()) words.emplace_back();
        if (!words.front().contains('/') && !words.front().empty())
            words.front() = site_.find_program(words.front());
        const bool is_any = state == "any";
        const bool is_misread = std::ranges::any_of(words, [&](const std::string& word) {
            return (is_any && word == "STATE") || (word.starts_with('@') && word.contains(':'));
        });
        // hb-role puts the state in the place of the word STATE.
        if (is_any)
            words.insert(words.end(),
                         {type, ledger_.word(conf, 1), "STATE", fmt::format("{:.0f}", priority)});
        const std::string command = quoted_command(words);
        const std::optional<std::string> user = user_at(script, 2);
        std::string_view why = why_unwritable(command);
        if (is_misread)
            why =
                "ha-suite would misread an argument such as 'STATE' or '@NAME:VALUE'. Put the "
                "command into a wrapper script";
        if (!words.front().starts_with('/')) why = "the program was not found on this host";
        if (!user)
            why =
                "the word after the program must be a user name, but is not a valid one. If the "
                "word is an argument, put the whole command in quotes";
        if (!why.empty() || !user) {
            ledger_.leave_out(*script, Severity::kWarning, fmt::format("is left out: {}", why));
            continue;
        }
        scripts.push_back({std::string(state), *user, command});
        const bool knows_all =
            std::ranges::all_of(site_.nodes, [](const Node& node) { return node.conf != nullptr; });
        if (is_any && priority > 0 && !knows_all)
            ledger_.remarks().note(
                script->at,
                "this script will receive the same priority argument on every node, taken from "
                "this host's keepalived.conf. To use a peer's own priority, pass the peer's "
                "keepalived.conf with --peer-file");
    }
}

}  // namespace hb::keepalived
