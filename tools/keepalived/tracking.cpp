#include "tools/keepalived/tracking.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <regex>
#include <set>
#include <sstream>

#include "common/config/parser.hpp"

namespace hb::keepalived {

namespace {

constexpr double kMostWeight = 254;
constexpr double kMostSeconds = 86400;
constexpr double kLeastInterval = 0.05;
constexpr double kMostInARow = 1000;

Check carrier_check(const std::string& interface, const config::Position& at) {
    return {"fall=1 rise=1 script " + quoted_command({"/bin/grep", "-q", "1",
                                                      "/sys/class/net/" + interface + "/carrier"}),
            at};
}

bool has_setting(const Statement& conf, std::string_view name, std::string_view rest = {}) {
    return std::ranges::any_of(
        conf.block, [&](const Statement& one) { return one.name() == name && one.rest() == rest; });
}

// Returns why keepalived ignores a weighted entry of `place`, or nothing if it counts.
std::string_view why_weight_is_ignored(const Statement& place, const Block& places) {
    if (has_setting(place, "priority", "255"))
        return "the check has a weight and the instance's priority is 255";
    const Statement& first = *places.front();
    const bool is_in_sync_group = first.name() == "vrrp_sync_group" && &place != &first;
    if (is_in_sync_group && !has_setting(first, "sync_group_tracking_weight") &&
        !has_setting(first, "global_tracking"))
        return "the check has a weight and the instance is in a sync group";
    return {};
}

}  // namespace

Tracking::Tracking(const Block& top, Scripts& scripts, const Site& site, Ledger& ledger)
    : scripts_(scripts), site_(site), ledger_(ledger) {
    for (const auto& [keyword, kind] :
         {std::pair("vrrp_script", Kind::kScript), std::pair("vrrp_track_process", Kind::kProcess),
          std::pair("track_file", Kind::kFile), std::pair("vrrp_track_file", Kind::kFile)})
        for (const Statement* conf : ledger.all(top, keyword))
            if (!definitions_.try_emplace({kind, ledger.word(*conf, 1)}, Definition{conf}).second)
                ledger.leave_out(*conf, Severity::kWarning,
                                 "is left out: an earlier definition has the same name");
}

void Tracking::report_unused() {
    for (const auto& [name, definition] : definitions_)
        if (!definition.check)
            ledger_.leave_out(*definition.conf, Severity::kNote,
                              "is left out, because no instance tracks it");
}

std::vector<Check> Tracking::checks_of(const Block& places, const std::vector<Placed>& links,
                                       const std::vector<Resource>& resources) {
    std::vector<Check> checks;
    for (const Statement* place : places)
        for (const auto& [keyword, kind] :
             {std::pair("track_script", Kind::kScript), std::pair("track_process", Kind::kProcess),
              std::pair("track_file", Kind::kFile)})
            for (const Statement* entry : ledger_.entries(block_of(place->block), keyword))
                add_tracked(kind, *entry, *place, places, checks);

    // The interface of a group's own address is followed without a line.
    std::set<std::string> followed;
    for (const Resource& resource : resources)
        followed.insert(resource.interface);
    for (const Statement* place : places)
        for (const Statement* entry : ledger_.entries(block_of(place->block), "track_interface")) {
            const std::string name = ledger_.word(*entry, 0);
            const Weight weight = weight_in(*entry, 1, {});
            Check check = usable(carrier_check(name, entry->at), name, weight.is_reversed);
            check.weight = weight.value;
            check.adds_weight = weight.value > 0 && !weight.is_reversed &&
                                why_weight_is_ignored(*place, places).empty();
            if (followed.contains(name)) check.text.clear();
            checks.push_back(std::move(check));
        }
    for (const Placed& link : links)
        if (followed.insert(link.text).second)
            checks.push_back(usable(carrier_check(link.text, link.at), link.text, false));
    return checks;
}

void Tracking::add_tracked(Kind kind, const Statement& entry, const Statement& place,
                           const Block& places, std::vector<Check>& checks) {
    const std::string name = ledger_.word(entry, 0);
    const auto found = definitions_.find({kind, name});
    if (found == definitions_.end())
        return ledger_.leave_out(entry, Severity::kWarning,
                                 "is left out, because no check with that name is defined");
    Definition& definition = found->second;
    if (!definition.check) {
        const Statement& conf = *definition.conf;
        const Block block = block_of(conf.block);
        definition.weight.value = kind == Kind::kFile ? 1 : 0;
        if (const Statement* const weight = ledger_.setting(block, "weight"))
            definition.weight = weight_in(*weight, 0, definition.weight);
        if (kind == Kind::kFile)
            definition.check = Check{ledger_.value(block, "file"), conf.at};
        else
            definition.check = kind == Kind::kScript ? script_check(conf) : process_check(conf);
    }
    const Weight weight = weight_in(entry, 1, definition.weight);
    Check check = kind == Kind::kFile
                      ? usable(file_check(definition.check->text, entry, weight), name, false)
                      : *definition.check;
    check.at = entry.at;
    check.weight = weight.value;
    std::string_view ignored = weight.value == 0 ? "" : why_weight_is_ignored(place, places);
    // Both are statements at the top of one tree, in the order in which keepalived reads them.
    if (kind == Kind::kScript && definition.conf > &place)
        ignored = "the check is used before it is defined";
    if (!ignored.empty())
        ledger_.remarks().warning(
            entry.at,
            fmt::format(
                "keepalived 2 ignores the check '{1}', because {0}. ha-suite will use it anyway. "
                "If you do not want this check, remove its 'health' line from ha.cf",
                ignored, name));
    check.adds_weight =
        kind != Kind::kFile && weight.value > 0 && !weight.is_reversed && ignored.empty();
    checks.push_back(kind == Kind::kFile ? check : usable(check, name, weight.is_reversed));
}

// "weight N [reverse|noreverse]" from that word on. What it does not say stays as in `weight`.
Tracking::Weight Tracking::weight_in(const Statement& statement, std::size_t index, Weight weight) {
    if (index >= statement.words.size() || statement.words[index] != "weight") return weight;
    ledger_.word(statement, index);
    weight.value =
        ledger_.number_at(statement, index + 1, -kMostWeight, kMostWeight).value_or(weight.value);
    if (ledger_.flag(statement, "reverse"))
        weight.is_reversed = true;
    else if (ledger_.flag(statement, "noreverse"))
        weight.is_reversed = false;
    return weight;
}

// A line that would mean the opposite, or that the suite would refuse, becomes a comment.
Check Tracking::usable(Check check, const std::string& name, bool is_reversed) {
    if (check.is_left_out) return check;
    std::string why(why_unwritable(check.text));
    if (is_reversed)
        why = "ha-suite does not support 'reverse'. Use a script that inverts the result instead";
    if (why.empty())
        for (const config::Diagnostic& d :
             config::parse_ha_cf("health all " + check.text).diagnostics.sorted())
            if (d.severity == Severity::kError) why = d.text;
    check.is_left_out = !why.empty();
    if (check.is_left_out)
        ledger_.remarks().warning(check.at,
                                  fmt::format("the check '{}' is left out: {}", name, why));
    return check;
}

Check Tracking::script_check(const Statement& conf) {
    Remarks& remarks = ledger_.remarks();
    const Block block = block_of(conf.block);
    const std::string name = ledger_.word(conf, 1);
    const std::string command = ledger_.value(block, "script");
    const double interval =
        ledger_.number(block, "interval", kLeastInterval, kMostSeconds).value_or(1);
    double timeout = ledger_.number(block, "timeout", 0, kMostSeconds).value_or(0);
    if (timeout == 0) timeout = interval;
    const double fall = ledger_.number(block, "fall", 1, kMostInARow).value_or(1);
    const double rise = ledger_.number(block, "rise", 1, kMostInARow).value_or(1);
    const std::optional<std::string> user = scripts_.user_at(ledger_.setting(block, "user"), 1);

    const HealthTarget target =
        user ? health_target({command, user == "root", timeout}, site_.find_program)
             : HealthTarget{"", "its 'user' setting is not a valid user name"};
    if (timeout > interval)
        remarks.note(conf.at,
                     fmt::format("the check '{}' will run every {} instead of every {}, because "
                                 "the interval of a check cannot be shorter than its timeout",
                                 name, time_of(timeout), time_of(interval)));
    if (target.kind.empty())
        remarks.warning(conf.at, fmt::format("the check '{}' is left out: {}", name, target.text));
    else if (!target.shell_sign.empty())
        remarks.warning(
            conf.at,
            fmt::format("the check '{0}' contains the shell operator '{1}', so ha-suite will run "
                        "it in a shell, as keepalived 1 did. keepalived 2 passes the operator to "
                        "the program as plain text. Test the check with 'hactl health test'",
                        name, target.shell_sign));
    else if (target.kind != "script")
        remarks.note(
            conf.at,
            fmt::format("the script '{}' becomes the built-in check '{} {}'{}", name, target.kind,
                        target.text,
                        target.kind == "process" ? ", which ignores zombie processes" : ""));
    if (target.kind == "script") look_into(command, conf.at);

    // The other kinds give every user the same answer.
    const bool needs_user = target.kind.empty() || target.kind == "script" || target.kind == "file";
    return {.text = fmt::format(
                "{}interval={} timeout={} fall={:.0f} rise={:.0f} {}",
                needs_user && user ? "user=" + *user + " " : "",
                time_of(std::max(interval, timeout)), time_of(timeout), fall, rise,
                target.kind.empty() ? "script " + command : target.kind + " " + target.text),
            .at = conf.at,
            .is_left_out = target.kind.empty()};
}

// Many scripts end keepalived where another would fail.
void Tracking::look_into(const std::string& command, const config::Position& at) {
    static const std::regex kEnds(
        R"(\b(p?kill|killall|stop)\b.*\bkeepalived\b(?!/)|\bkeepalived +stop\b)");
    constexpr std::size_t kLongestLine = 1000;  // a regular expression needs stack for each letter
    const auto ends_keepalived = [](const std::string& text) {
        std::istringstream lines(text);
        for (std::string line; std::getline(lines, line);)
            if (line.size() < kLongestLine && line.contains("keepalived") &&
                std::regex_search(line.substr(0, line.find('#')), kEnds))
                return true;
        return false;
    };
    const auto warn = [&](const std::string& script) {
        ledger_.remarks().warning(
            at, fmt::format("{} stops keepalived to force a failover, which has no effect on "
                            "ha-suite. Change it to run 'exit 1' instead",
                            script));
    };
    if (ends_keepalived(command)) warn("this command");
    // The script may be the argument of its interpreter.
    std::vector<std::string> words = words_in(command);
    words.resize(words.front().ends_with("sh") && !words.front().ends_with(".sh") ? 2 : 1);
    if (!words.back().starts_with('/')) return;
    for (const ConfFile& file : site_.find_files(words.back(), {}))
        if (!file.text.contains('\0') && ends_keepalived(file.text)) warn(file.path);
}

Check Tracking::process_check(const Statement& conf) {
    const Block block = block_of(conf.block);
    for (const Statement* statement : block)
        if (statement->name() == "quorum" && statement->rest() == "1")
            ledger_.take_words(*statement);
    const std::string path = ledger_.value(block, "process");
    const std::string name = path.substr(path.find_last_of('/') + 1);
    if (name != path)
        ledger_.remarks().warning(
            conf.at,
            fmt::format(
                "the check ignores the directory in '{}', and looks for a process named '{}'", path,
                name));
    return {"interval=1s fall=1 rise=1 process " + (name.empty() ? name : quoted_command({name})),
            conf.at};
}

// Its number times the weight is added to the priority; with a weight of 0 every number but 0 is a
// fault. Here the check fails where that would lower the priority. keepalived reads it as root.
Check Tracking::file_check(const std::string& path, const Statement& entry, Weight weight) {
    const std::string awk = site_.find_program("awk");
    if (!path.starts_with('/') || path.find_first_of("\"\\") != std::string::npos || awk.empty()) {
        ledger_.remarks().warning(
            entry.at, fmt::format("the check '{}' is left out, because it cannot be converted "
                                  "automatically. Write a health check script that reads '{}'",
                                  entry.name(), path));
        return {.text = {}, .at = entry.at, .is_left_out = true};
    }
    const char* is_bad = weight.is_reversed ? "==0" : "!=0";
    if (weight.value != 0) is_bad = (weight.value < 0) != weight.is_reversed ? ">0" : "<0";
    ledger_.remarks().note(
        entry.at,
        fmt::format("ha-suite moves the group to another node when {} contains a number that {}",
                    path,
                    weight.value != 0 ? "would have lowered the node's priority in keepalived"
                                      : (weight.is_reversed ? "is 0" : "is not 0")));
    const std::string program =
        fmt::format("BEGIN{{getline<\"{}\";if($1+0{}){{print;exit(1)}}}}", path, is_bad);
    return {"user=root fall=1 rise=1 script " + quoted_command({awk, program}), entry.at};
}

}  // namespace hb::keepalived
