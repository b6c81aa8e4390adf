// haresources: one group per logical line.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <cctype>
#include <map>

#include "common/base/limits.hpp"
#include "common/config/address_spec.hpp"
#include "common/config/built_in.hpp"
#include "common/config/check_health.hpp"
#include "common/config/check_resources.hpp"
#include "common/config/data_spec.hpp"
#include "common/config/files_lines.hpp"
#include "common/config/instance_names.hpp"
#include "common/config/lexer.hpp"
#include "common/config/look_alikes.hpp"
#include "common/config/parser.hpp"
#include "common/config/provider_addresses.hpp"
#include "common/config/suggest.hpp"

namespace hb::config {
namespace {

constexpr std::string_view kArgumentMark = "::";
constexpr std::string_view kJoinsNothing =
    "this backslash continues the line, but the next line is empty";
constexpr std::size_t kMostResources = 32768;  // of all groups: they travel in one Setup

// Cuts the backslash off that joins the next line, if there is one. Where blanks or a comment
// follow it, it joins nothing for Heartbeat's shell, which nobody can have meant.
struct Continuation {
    bool joins = false;
    Position at;  // of the backslash
};
Continuation cut_backslash(Line& line, Diagnostics& diagnostics) {
    const std::size_t last = line.text.find_last_not_of(kBlanks);
    Continuation result{line.text[last] == '\\', line.at};
    if (!result.joins) return result;
    result.at.column += static_cast<unsigned>(last);
    if (last + 1 != line.text.size() || line.has_comment)
        diagnostics.error(result.at,
                          "this backslash is followed by spaces or a comment. To continue a line, "
                          "the backslash must be the very last character on the line");
    line.text = line.text.substr(0, last);
    return result;
}

struct LogicalLine {
    std::vector<Word> words;
    std::optional<Position> open;  // a backslash above it that does not reach it
};

// Joins the lines that a backslash joins. An empty line or a comment is a line, too: a backslash
// above it joins nothing.
std::vector<LogicalLine> logical_lines(const std::vector<Line>& lines, Diagnostics& diagnostics) {
    std::vector<LogicalLine> result;
    Continuation open;  // of the line above
    for (Line line : lines) {
        const bool is_continued = open.joins && open.at.line + 1 == line.at.line;
        if (!is_continued) result.emplace_back();
        if (!is_continued && open.joins) result.back().open = open.at;
        open = cut_backslash(line, diagnostics);
        std::ranges::move(split_words(line, kBlanks), std::back_inserter(result.back().words));
    }
    if (open.joins) diagnostics.warning(open.at, std::string(kJoinsNothing));
    std::erase_if(result, [](const LogicalLine& line) { return line.words.empty(); });
    return result;
}

class HaresourcesParser {
  public:
    HaresourcesParser(Settings& settings, Diagnostics& diagnostics)
        : settings_(settings), diagnostics_(diagnostics) {}
    void parse(std::string_view text, std::string_view file, const ChooseDrbd& choose_drbd);

  private:
    struct Place {
        Position at;
        std::string word;
        AddressSpec spec;
        std::size_t group = 0;
    };
    // Is the line cut off from the group that it belongs to?
    [[nodiscard]] bool is_cut_off(const LogicalLine& line);
    void take_group(std::vector<Word> words);
    // Cuts the label off, where there is one: `web = 10.0.0.5/24`, with blanks or without.
    [[nodiscard]] std::string take_label(std::vector<Word>& words);
    void check_labels();
    void refuse_address(const Word& word, const Place& first);
    void leave_out_own_pings();
    [[nodiscard]] std::optional<NodeId> node_of(const Word& word);
    [[nodiscard]] std::optional<Resource> resource_of(const Word& word);
    [[nodiscard]] bool check_type(const Word& word, const Resource& resource);
    [[nodiscard]] std::optional<Position> line_that_names(const IpAddress& address) const;
    [[nodiscard]] bool check_address(const Word& word, const Resource& resource);
    [[nodiscard]] bool check_built_in(const BuiltInAgent& agent, const Word& word,
                                      const Resource& resource);

    Settings& settings_;
    Diagnostics& diagnostics_;
    std::map<IpAddress, Place> addresses_;
    std::map<std::string, Position> lines_;  // by their words
    std::map<GroupName, Position> labels_;   // where that of each group stands
    std::size_t group_ = 0;                  // the line that is read
    std::size_t resources_ = 0;              // of all groups
    std::size_t routed_ = 0;
};

// "Filesystem::/dev/sdb1::/data" to its parts; IPv6addr has one argument, which may contain "::".
void split_arguments(std::string_view text, Resource& resource) {
    const std::size_t mark = text.find(kArgumentMark);
    resource.type = text.substr(0, mark);
    while (mark != std::string_view::npos) {
        text.remove_prefix(text.find(kArgumentMark) + kArgumentMark.size());
        const bool is_whole = resource.type == "IPv6addr" || resource.type == kRoutedType;
        const std::size_t end = is_whole ? std::string_view::npos : text.find(kArgumentMark);
        resource.args.emplace_back(text.substr(0, end));
        if (end == std::string_view::npos) return;
    }
}

// Where the argument of that index begins in a word; empty ones are not counted.
Position position_of(const Word& word, std::size_t argument) {
    Position at = word.at;
    std::string_view text = word.text;
    std::size_t seen = 0;
    for (std::size_t mark = text.find(kArgumentMark); mark != std::string_view::npos;
         mark = text.find(kArgumentMark, mark)) {
        mark += kArgumentMark.size();
        if (mark == text.size() || text.substr(mark).starts_with(kArgumentMark)) continue;
        if (seen++ < argument) continue;
        at.column += static_cast<unsigned>(mark);
        return at;
    }
    return at;
}

// Heartbeat's rule: a word that begins with digits.digits.digits.digits is an address.
bool begins_like_ipv4(std::string_view word) {
    for (int i = 0; i < 4; i++) {
        const std::size_t digits = std::min(word.find_first_not_of("0123456789"), word.size());
        if (digits == 0) return false;
        word.remove_prefix(digits);
        if (i < 3 && !word.starts_with('.')) return false;
        if (i < 3) word.remove_prefix(1);
    }
    return true;
}

bool looks_like_ipv4(std::string_view word) {
    return word.find_first_not_of("0123456789./") == std::string_view::npos &&
           word.find('.') != std::string_view::npos &&
           word.find_first_of("0123456789") != std::string_view::npos;
}

// Only where nobody can have meant a script: "db2::1" is Heartbeat's way to call one.
bool looks_like_ipv6(std::string_view word, std::string_view type) {
    if (!IpAddress::parse(word.substr(0, word.find('/')))) return false;
    return type.empty() || type.find(':') != std::string_view::npos ||
           (type.size() == 4 && type.find_first_of("0123456789") != std::string_view::npos);
}

// Returns the last word of a parameter that was meant to contain spaces, as in options="-a -b" or
// options=-a -b. Without such a parameter, it returns `first`.
std::size_t end_of_split_value(const std::vector<Word>& words, std::size_t first) {
    const std::string_view text = words[first].text;
    const std::size_t equals = text.find('=', text.find(kArgumentMark));
    if (equals == std::string_view::npos) return first;
    for (const char quote : {'"', '\''})
        for (std::size_t i = first + 1;
             std::ranges::count(text, quote) % 2 == 1 && i < words.size(); i++)
            if (words[i].text.substr(0, words[i].text.find(kArgumentMark)).contains(quote))
                return i;
    std::size_t last = first;
    while (last + 1 < words.size() && words[last + 1].text.starts_with('-'))
        last++;
    return last;
}

void HaresourcesParser::parse(std::string_view text, std::string_view file,
                              const ChooseDrbd& choose_drbd) {
    const std::vector<Line> lines = split_lines(text, file, Comments::kAnywhere, diagnostics_);
    for (const LogicalLine& line : logical_lines(lines, diagnostics_))
        if (!is_cut_off(line)) take_group(line.words);
    name_look_alikes(lines, Comments::kAnywhere, diagnostics_);
    if (choose_drbd) choose_drbd(settings_);
    name_instances(settings_.groups);
    check_labels();
    leave_out_own_pings();
    if (settings_.groups.empty() && !diagnostics_.has_errors())
        diagnostics_.warning(
            {std::string(file), 0, 0},
            "this file defines no resource groups, so the cluster has nothing to run");
    // What is wrong here would be missed there, too.
    if (!diagnostics_.has_errors()) {
        check_monitoring(settings_, diagnostics_);
        check_provider_addresses(settings_, diagnostics_);
        check_health_lines(settings_, diagnostics_);
        check_files_lines(settings_, diagnostics_);
    }
    check_source_addresses(settings_, diagnostics_);
    check_shared_resources(settings_, diagnostics_);
    // Without nodes, ha.cf has an error already, and no group has a real preferred node.
    if (!settings_.nodes.empty()) check_data_specs(settings_, diagnostics_);
}

bool HaresourcesParser::is_cut_off(const LogicalLine& line) {
    if (!line.open) return false;
    if (settings_.nodes.empty() || settings_.find_node(line.words[0].text)) {
        diagnostics_.warning(*line.open, std::string(kJoinsNothing));
        return false;
    }
    diagnostics_.error(
        {line.open->file, line.open->line + 1, 1},
        fmt::format(
            "a comment or an empty line splits a group definition. Line {} ends with a backslash, "
            "but the group does not continue until '{}' on line {}. Remove the lines in between",
            line.open->line, printable(line.words[0].text), line.words[0].at.line));
    return true;
}

// A ping node shows who is cut off; an address that moves with a group shows where the group is,
// and nothing at all when its node dies.
void HaresourcesParser::leave_out_own_pings() {
    for (PingNode& ping : settings_.pings)
        std::erase_if(ping.members, [&](const std::string& member) {
            const auto address = IpAddress::parse(member);
            const auto place = address ? addresses_.find(*address) : addresses_.end();
            if (place == addresses_.end()) return false;
            diagnostics_.warning(
                ping.position,
                fmt::format("ping node {} is ignored, because it is one of the cluster's floating "
                            "addresses (see {}). A floating address stops answering when the node "
                            "that holds it dies. Ping a router or a switch instead",
                            member, to_string(place->second.at)));
            return true;
        });
    std::erase_if(settings_.pings, [](const PingNode& ping) { return ping.members.empty(); });
}

std::optional<NodeId> HaresourcesParser::node_of(const Word& word) {
    if (settings_.nodes.empty()) return node_id(0);
    const std::optional<NodeId> node = settings_.find_node(word.text);
    if (node) return node;
    const std::vector<std::string_view> names(settings_.nodes.begin(), settings_.nodes.end());
    diagnostics_.error(
        word.at,
        fmt::format("Bad nodename in {} [{}]: each line must begin with a node name from ha.cf{}",
                    word.at.file, printable(word.text), did_you_mean(word.text, names)));
    return std::nullopt;
}

bool HaresourcesParser::check_type(const Word& word, const Resource& resource) {
    const std::string& type = resource.type;
    if (looks_like_ipv6(word.text, type)) {
        diagnostics_.error(
            word.at,
            fmt::format("an IPv6 address needs the prefix 'IPv6addr::'; write IPv6addr::{}",
                        printable(word.text)));
        return false;
    }
    if (type.empty()) {
        diagnostics_.error(
            word.at, fmt::format("'{}' has no script name before the '::'", printable(word.text)));
        return false;
    }
    if (looks_like_ipv4(type)) {
        diagnostics_.error(word.at,
                           fmt::format("'{}' is not an IPv4 address", printable(word.text)));
        return false;
    }
    const bool is_path = type.find('/') != std::string::npos || type == "." || type == "..";
    if (is_path || type.front() == '-') {
        diagnostics_.error(word.at,
                           fmt::format("'{}' is not a valid script name; give the name of a script "
                                       "in resource.d or init.d, without a directory",
                                       printable(type)));
        return false;
    }
    return true;
}

std::optional<Position> HaresourcesParser::line_that_names(const IpAddress& address) const {
    const auto is_it = [&](const std::string& host) { return IpAddress::parse(host) == address; };
    for (const Medium& medium : settings_.media)
        if (is_it(medium.peer)) return medium.position;
    for (const PingNode& ping : settings_.pings)
        if (std::ranges::any_of(ping.members, is_it)) return ping.position;
    if (settings_.witness && is_it(settings_.witness->host)) return settings_.witness->position;
    return std::nullopt;
}

bool HaresourcesParser::check_address(const Word& word, const Resource& resource) {
    const bool is_routed = resource.type == kRoutedType;
    if (is_routed && resource.args.empty()) {
        diagnostics_.error(
            word.at,
            fmt::format("the resource {0} needs an address, as in {0}::192.0.2.10", kRoutedType));
        return false;
    }
    if (is_routed && ++routed_ > limits::kRoutedAddresses) {
        diagnostics_.error_once(word.at,
                                fmt::format("haresources can have at most {} routed addresses",
                                            limits::kRoutedAddresses));
        return false;
    }
    if (resource.args.size() != 1) {
        diagnostics_.error(
            word.at,
            fmt::format(
                "{} takes exactly one argument; the syntax is {}::ip/mask/interface/broadcast",
                resource.type, resource.type));
        return false;
    }
    const Result<AddressSpec> spec =
        is_routed ? parse_routed_address(resource.args[0]) : parse_address_spec(resource.args[0]);
    if (!spec) {
        diagnostics_.error(word.at, spec.error().text);
        return false;
    }
    if (const auto line = is_routed ? line_that_names(spec->address) : std::nullopt) {
        diagnostics_.error(
            word.at,
            fmt::format(
                "{} is already the address of the host named at {}. Using it as a routed address "
                "would make that host unreachable. Choose an unused address",
                spec->address.to_string(), to_string(*line)));
        return false;
    }
    if (!is_routed && spec->address.is_v4() == (resource.type == "IPv6addr")) {
        diagnostics_.error(word.at, fmt::format("{} cannot manage the address {}; use IPaddr for "
                                                "an IPv4 address, and IPv6addr for an IPv6 address",
                                                resource.type, spec->address.to_string()));
        return false;
    }
    const auto [first, is_new] =
        addresses_.emplace(spec->address, Place{word.at, std::string(word.text), *spec, group_});
    if (is_new && addresses_.size() <= limits::kAddresses) return true;
    if (is_new) {
        diagnostics_.error_once(
            word.at, fmt::format("too many addresses: the limit is {}", limits::kAddresses));
        return false;
    }
    if (first->second.group == group_ && first->second.spec == *spec)
        diagnostics_.warning(
            word.at,
            fmt::format(
                "address {} appears twice in this group, first at {}: it is added only once",
                spec->address.to_string(), to_string(first->second.at)));
    else
        refuse_address(word, first->second);
    return false;
}

// Groups move one by one. Where both lines name one node, one group was meant.
void HaresourcesParser::refuse_address(const Word& word, const Place& first) {
    const std::string text = fmt::format("address {} is given twice, first at {}",
                                         first.spec.address.to_string(), to_string(first.at));
    const auto has_it = [&first](const Group& group) {
        return std::ranges::find(group.resources, first.at, &Resource::position) !=
               group.resources.end();
    };
    const auto group = std::ranges::find_if(settings_.groups, has_it);
    if (first.group == group_ || group == settings_.groups.end() || settings_.nodes.empty())
        return diagnostics_.error(word.at, text);
    diagnostics_.error(
        word.at, fmt::format("{}. An address can belong to only one group. Put all resources that "
                             "need the address on one line, as in '{} {} ...'",
                             text, settings_.node_name(group->preferred), printable(first.word)));
}

// What is wrong with the arguments of an agent of ours; what depends on the host is asked later.
bool HaresourcesParser::check_built_in(const BuiltInAgent& agent, const Word& word,
                                       const Resource& resource) {
    const Arguments arguments = built_in_arguments(agent, resource.args);
    if (arguments.refused) {
        diagnostics_.error(position_of(word, arguments.refused->argument), arguments.refused->text);
        return false;
    }
    bool good = true;
    for (const ParameterProblem& problem : check_parameters(agent, arguments.given)) {
        const auto from = arguments.from.find(problem.parameter);
        const Position at =
            from == arguments.from.end() ? word.at : position_of(word, from->second);
        if (problem.is_error)
            diagnostics_.error(at, problem.text);
        else
            diagnostics_.warning(at, problem.text);
        good = good && !problem.is_error;
    }
    return good;
}

// But for those of systemd's names, as `systemctl` shows them: srv-my\x2ddata.mount.
bool has_backslash(std::string_view text) {
    while (true) {
        text.remove_prefix(std::min(text.size(), text.find('\\')));
        if (text.empty()) return false;
        const bool is_escape =
            text.size() >= 4 && text[1] == 'x' &&
            text.substr(2, 2).find_first_not_of("0123456789abcdef") == std::string_view::npos;
        if (!is_escape) return true;
        text.remove_prefix(4);
    }
}

std::optional<Resource> HaresourcesParser::resource_of(const Word& word) {
    Resource resource;
    resource.word = without_data_options(word.text);
    resource.position = word.at;
    if (word.text.size() > limits::kGroupNameBytes) {
        diagnostics_.error(
            word.at, fmt::format("the text of this resource is longer than the limit of {} bytes",
                                 limits::kGroupNameBytes));
        return std::nullopt;
    }
    if (has_backslash(word.text)) {
        diagnostics_.error(word.at, fmt::format("the resource '{}' must not contain a backslash",
                                                printable(word.text)));
        return std::nullopt;
    }
    if (begins_like_ipv4(word.text)) {
        resource.type = "IPaddr";
        resource.args.emplace_back(word.text);
    } else {
        split_arguments(word.text, resource);
        if (!check_type(word, resource)) return std::nullopt;
        // Heartbeat's shell lost them in splitting; a script must not see its arguments shifted.
        if (std::erase(resource.args, "") > 0)
            diagnostics_.warning(
                word.at, fmt::format("the resource '{}' has an empty argument, which is ignored",
                                     printable(word.text)));
    }
    const BuiltInAgent* const agent = find_built_in(resource.type);
    if (is_address_type(resource.type)) {
        if (!check_address(word, resource)) return std::nullopt;
    } else if (agent != nullptr && !agent->gives_way && !check_built_in(*agent, word, resource)) {
        return std::nullopt;
    }
    return resource;
}

std::string HaresourcesParser::take_label(std::vector<Word>& words) {
    const auto is_after_arguments = [](std::string_view text, std::size_t at) {
        return text.substr(0, at).contains(kArgumentMark);
    };
    const std::size_t equals = words.size() < 2 ? std::string_view::npos : words[1].text.find('=');
    const bool is_apart = words.size() > 2 && words[2].text.starts_with('=');
    if (!is_apart &&
        (equals == std::string_view::npos || is_after_arguments(words[1].text, equals)))
        return {};
    const Word label{words[1].text.substr(0, is_apart ? words[1].text.size() : equals),
                     words[1].at};
    if (is_apart) words.erase(words.begin() + 1);
    const std::size_t behind = is_apart ? 1 : equals + 1;
    words[1].text.remove_prefix(behind);
    words[1].at.column += static_cast<unsigned>(behind);
    if (words[1].text.empty()) words.erase(words.begin() + 1);

    constexpr std::string_view kLabelLetters =
        "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_.";
    constexpr std::array<std::string_view, 5> kWords = {"all", "local", "foreign", "on", "off"};
    const bool is_good = !label.text.empty() && label.text.size() <= limits::kNodeNameBytes &&
                         label.text.find_first_not_of(kLabelLetters) == std::string_view::npos &&
                         std::isalpha(static_cast<unsigned char>(label.text.front())) != 0 &&
                         std::ranges::find(kWords, label.text) == kWords.end() &&
                         !settings_.find_node(label.text);
    if (!is_good)
        diagnostics_.error(
            label.at,
            fmt::format("'{}' cannot be the name of a group. A group name must begin with a "
                        "letter, and may contain only letters, digits, '-', '_' and '.'. It must "
                        "differ from all node names and from these reserved words: {}",
                        printable(label.text), fmt::join(kWords, ", ")));
    return std::string(label.text);
}

// A group is called by either name.
void HaresourcesParser::check_labels() {
    for (auto group = settings_.groups.begin(); group != settings_.groups.end(); ++group) {
        if (group->label.empty()) continue;
        for (auto other = settings_.groups.begin(); other != settings_.groups.end(); ++other)
            if (group != other &&
                (other->name == group->label || (other < group && other->label == group->label)))
                diagnostics_.error(labels_.at(group->name),
                                   fmt::format("two groups are named '{}'; the other one is at {}",
                                               group->label, to_string(other->position)));
    }
}

void HaresourcesParser::take_group(std::vector<Word> words) {
    const std::optional<NodeId> node = node_of(words[0]);
    const Position behind_node = words.size() > 1 ? words[1].at : words[0].at;
    std::string label = take_label(words);
    if (words.size() < 2) {
        if (node)
            diagnostics_.warning(
                words[0].at,
                fmt::format("'{}' is not followed by any resource: this line does nothing",
                            printable(words[0].text)));
        return;
    }
    std::string line;
    for (const Word& word : words)
        line.append(word.text).append(" ");
    if (const auto [same, is_new] = lines_.emplace(std::move(line), words[0].at); !is_new)
        return diagnostics_.warning(
            words[0].at, fmt::format("this line repeats the line at {}; remove one of them",
                                     to_string(same->second)));
    group_++;
    resources_ += words.size() - 1;
    if (resources_ > kMostResources) {
        diagnostics_.error_once(words[0].at,
                                fmt::format("too many resources: the limit is {}", kMostResources));
        return;
    }
    Group group;
    group.label = std::move(label);
    group.name = without_data_options(words[1].text);
    labels_[group.name] = behind_node;
    group.position = words[0].at;
    if (words.size() - 1 > limits::kResourcesPerGroup) {
        diagnostics_.error(words[0].at,
                           fmt::format("too many resources in one group: the limit is {}",
                                       limits::kResourcesPerGroup));
        return;
    }
    for (std::size_t i = 1; i < words.size(); i++) {
        if (const std::size_t last = end_of_split_value(words, i); last != i) {
            diagnostics_.error(
                words[i].at,
                fmt::format("'{}' is cut off at a space, because spaces separate resources, even "
                            "within quotes. Run such a command from a systemd unit, and name the "
                            "unit here",
                            printable(words[i].text)));
            i = last;
        } else if (auto resource = resource_of(words[i])) {
            group.resources.push_back(std::move(*resource));
        }
    }
    if (!node) return;
    group.preferred = *node;

    const auto first = std::ranges::find(settings_.groups, group.name, &Group::name);
    if (first != settings_.groups.end()) {
        // Two lines with one address were reported as such already.
        if (group.resources.size() == words.size() - 1)
            diagnostics_.error(
                words[1].at,
                fmt::format("two groups begin with the resource '{}'; the other group is at {}. "
                            "Each group must begin with a different resource, because the first "
                            "resource identifies the group",
                            printable(group.name), to_string(first->position)));
        return;
    }
    if (settings_.groups.size() == limits::kGroups) {
        diagnostics_.error_once(words[0].at,
                                fmt::format("too many groups: the limit is {}", limits::kGroups));
        return;
    }
    settings_.groups.push_back(std::move(group));
}

}  // namespace

void parse_haresources(std::string_view text, Settings& settings, Diagnostics& diagnostics,
                       std::string_view file, const ChooseDrbd& choose_drbd) {
    HaresourcesParser(settings, diagnostics).parse(text, file, choose_drbd);
}

}  // namespace hb::config
