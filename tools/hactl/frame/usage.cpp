#include "tools/hactl/frame/usage.hpp"

#include <fmt/format.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <filesystem>
#include <map>
#include <string_view>
#include <utility>

#include "common/base/text.hpp"
#include "common/config/suggest.hpp"
#include "tools/hactl/frame/command.hpp"

namespace hb::hactl {

namespace {

const CLI::App* subcommand(const CLI::App& app, const std::string& name) {
    for (const CLI::App* each : app.get_subcommands([](const CLI::App*) { return true; }))
        if (each->get_name() == name) return each;
    return nullptr;
}

// The command as far as it was understood.
const CLI::App& parsed(const CLI::App& app) {
    const CLI::App* last = &app;
    while (!last->get_subcommands().empty())
        last = last->get_subcommands().front();
    return *last;
}

std::string whole_name(const CLI::App& app) {
    const CLI::App* const parent = app.get_parent();
    return parent == nullptr ? app.get_name() : whole_name(*parent) + " " + app.get_name();
}

// The command that has this option, from `app` on; null: none.
const CLI::App* owner_of(const CLI::App& app, const std::string& option) {
    if (app.get_option_no_throw(option) != nullptr) return &app;
    for (const CLI::App* each : app.get_subcommands([](const CLI::App*) { return true; }))
        if (const CLI::App* const owner = owner_of(*each, option)) return owner;
    return nullptr;
}

struct CommandsOfTask {
    std::string_view heading;
    std::string_view names;
};
constexpr CommandsOfTask kTasks[] = {
    {"The commands that you need most",
     "status edit apply move stop start restart standby active maintenance upgrade lost"},
    {"Setting up and replacing hosts", "init join witness node key import bgp"},
    {"Finding and repairing a fault", "why timeline check diff health net events loglevel cleanup"},
    {"Replicated data", "data"},
    {"Testing", "rehearse notify fence"},
    {"Looking things up", "help explain here"},
};

// Commands of other tools. By its spelling, the nearest to "list" would be "lost".
constexpr std::pair<std::string_view, std::string_view> kHabits[] = {
    {"list", "status"}, {"ls", "status"}, {"show", "status"}, {"version", "--version"}};

std::string help_entry(const std::string& name, const std::string& description) {
    constexpr std::string_view kIndent = "                 ";
    if (description.empty()) return "  " + name + "\n";
    if (name.size() + 3 > kIndent.size()) return "  " + name + "\n" + wrapped(description, kIndent);
    return wrapped(description, kIndent).replace(2, name.size(), name);
}

// CLI11 does not wrap lines.
class NarrowFormatter final : public CLI::Formatter {
  public:
    std::string make_description(const CLI::App* app) const override {
        return wrapped(app->get_description(), "");
    }
    std::string make_subcommand(const CLI::App* command) const override {
        return help_entry(command->get_name(), command->get_description());
    }
    std::string make_option(const CLI::Option* option, bool is_positional) const override {
        std::string name = make_option_name(option, is_positional);
        if (option->get_items_expected_max() > 0) name += " " + option->get_type_name();
        const std::string usual = option->get_default_str();
        return help_entry(
            name, option->get_description() + (usual.empty() ? "" : " (default: " + usual + ")"));
    }
};

// The help of hactl itself: its commands by task, beginning with those of everyday work.
std::string list_of_commands(const CLI::App& app, bool with_older_forms = false) {
    std::string text = wrapped(app.get_description(), "") +
                       fmt::format("Usage: {} COMMAND [OPTIONS]\n", app.get_name());
    std::vector<const CLI::App*> left = app.get_subcommands([](const CLI::App*) { return true; });
    for (const CommandsOfTask& task : kTasks) {
        text += fmt::format("\n{}:\n", task.heading);
        for (const std::string_view name : split(task.names, ' '))
            if (const CLI::App* const command = subcommand(app, std::string(name))) {
                text += help_entry(command->get_name(), command->get_description());
                std::erase(left, command);
            }
    }
    if (with_older_forms) {
        text += "\nSingle steps and older forms:\n";
        for (const CLI::App* command : left)
            text += help_entry(command->get_name(), command->get_description());
    }
    text += "\nOptions:\n";
    for (const CLI::Option* option : app.get_options())
        text += help_entry(option->get_name(), option->get_description());
    if (!with_older_forms) text += "\n'hactl help' also lists single steps and older forms.\n";
    return text;
}

std::unexpected<ExitCode> wrong_usage(const std::string& text) {
    std::fputs(text.c_str(), stderr);
    return std::unexpected(ExitCode::kUsage);
}

std::unexpected<ExitCode> print_help(const CLI::App& app, const std::vector<std::string>& command) {
    const CLI::App* found = &app;
    for (const std::string& word : command) {
        found = subcommand(*found, word);
        if (found == nullptr) return wrong_usage("hactl help: there is no such command\n");
    }
    fmt::print("{}", found == &app ? list_of_commands(app, /*with_older_forms=*/true)
                                   : found->help(whole_name(*found->get_parent())));
    return std::unexpected(ExitCode::kDone);
}

// A file of that name in another directory is not the one that would be applied.
std::string name_of_installed(const std::string& word) {
    const std::filesystem::path path(word);
    if (!path.has_parent_path()) return word;
    if (std::error_code ignored;
        !std::filesystem::equivalent(path.parent_path(), kConfigDir, ignored))
        throw CLI::ValidationError(word + " is not in " + kConfigDir + ": copy it there first");
    return path.filename();
}

std::vector<std::string> words_of_rule(std::string_view list) {
    std::vector<std::string> words;
    while (!list.empty())
        words.emplace_back(take_until(list, ' '));
    return words;
}

void add_option(CLI::App& app, const Option& option, Options& options) {
    const auto bind = [&]<typename Value>(Value Options::* member) {
        if constexpr (std::is_same_v<Value, bool>) {
            return app.add_flag(option.name, options.*member, std::string(option.help));
        } else {
            CLI::Option* const bound = app.add_option(option.name, options.*member, option.help);
            return options.*member == Value{} ? bound : bound->capture_default_str();
        }
    };
    CLI::Option* const added = std::visit(bind, option.member);
    const OptionRules& rules = option.rules;
    added->required(rules.is_required);
    if (rules.is_installed_file) added->transform(name_of_installed);
    if (*rules.choices != '\0') added->check(CLI::IsMember(words_of_rule(rules.choices)));
    if (rules.most > 0)
        added->check(CLI::Range(rules.least, rules.most).description(""))->type_name("NUMBER");
    if (*rules.value_name != '\0') added->type_name(rules.value_name);
    if (rules.takes_one_value) added->allow_extra_args(false);
}

CLI::App& add_command(CLI::App& app, const Command& command, Options& options) {
    const std::vector<std::string> words = words_of_rule(command.name);
    CLI::App& parent = words.size() == 1 ? app : *app.get_subcommand(words.front());
    CLI::App& added = *parent.add_subcommand(words.back(), command.purpose);
    if (!command.run) added.require_subcommand(1);
    options.timeout = command.needs.timeout;  // the help shows it
    for (const Option& option : command.options)
        add_option(added, option, options);
    for (const Option& option : command.options) {
        for (const std::string& other : words_of_rule(option.rules.needs))
            added.get_option(option.name)->needs(other);
        for (const std::string& other : words_of_rule(option.rules.excludes))
            added.get_option(option.name)->excludes(other);
    }
    return added;
}

}  // namespace

std::string wrapped(std::string_view text, std::string_view indent) {
    constexpr std::size_t kColumns = 78;
    std::string result;
    std::size_t column = 0;
    while (!text.empty()) {
        const std::size_t end = std::min(text.find(' '), text.size());
        if (column > 0 && column + 1 + end > kColumns) {
            result += '\n';
            column = 0;
        }
        if (column == 0) {
            result += indent;
            column = indent.size();
        } else {
            result += ' ';
            column++;
        }
        result += text.substr(0, end);
        column += end;
        text.remove_prefix(end == text.size() ? end : end + 1);
    }
    return result + '\n';
}

std::string unexpected_word(const CLI::App& app) {
    const std::vector<std::string> words = app.remaining(true);
    const std::string word = words.empty() ? std::string() : words.front();
    const CLI::App& command = parsed(app);
    std::vector<std::string> known;
    if (word.starts_with('-'))
        for (const CLI::App* from = &command; from != nullptr; from = from->get_parent())
            for (const CLI::Option* option : from->get_options())
                for (const std::string& name : option->get_lnames())
                    known.push_back("--" + name);
    else
        for (const CLI::App* each : command.get_subcommands([](const CLI::App*) { return true; }))
            known.push_back(each->get_name());
    const std::vector<std::string_view> names(known.begin(), known.end());
    const std::string name = whole_name(command);
    const std::string option = word.substr(0, word.find('='));
    if (const CLI::App* const owner = option.starts_with('-') ? owner_of(command, option) : nullptr)
        return fmt::format(
            "{}: the option '{}' must come after the command that it belongs to, as in: {} {}",
            app.get_name(), option, whole_name(*owner), option);
    for (const auto& [habit, ours] : kHabits)
        if (word == habit && !known.empty())
            return fmt::format("{}: there is no command '{}'; did you mean '{} {}'?", name, word,
                               app.get_name(), ours);
    if (!word.starts_with('-') && !known.empty())
        return fmt::format("{}: there is no command '{}'{}", name, word,
                           config::did_you_mean(word, names));
    return fmt::format("{}: '{}' is not expected here{}", name, word,
                       config::did_you_mean(word, names));
}

std::expected<const Command*, ExitCode> parse_command_line(const std::vector<Command>& table,
                                                           int argc, const char* const* argv,
                                                           Options& options) {
    CLI::App app{
        "Shows the state of the ha-suite cluster as this node sees it, and controls the cluster.",
        "hactl"};
    app.require_subcommand(0, 1);  // what is no command is named, below and by the parser
    app.set_version_flag("--version", kVersion);
    add_option(app,
               {"--run-dir", &Options::run_dir, "the directory that contains ha-suite's sockets"},
               options);
    app.fallthrough();
    app.formatter(std::make_shared<NarrowFormatter>());
    std::map<const CLI::App*, const Command*> rows;
    for (const Command& command : table)
        rows[&add_command(app, command, options)] = &command;
    std::vector<std::string> topic;
    CLI::App* const help = app.add_subcommand("help", "describe a command and its options");
    help->add_option("command", topic, "the command (default: list all)");
    // Set last, because a command inherits the formatter that exists when it is added.
    app.formatter_fn([](const CLI::App* all, const std::string&, CLI::AppFormatMode) {
        return list_of_commands(*all);
    });

    options.timeout = 0;
    try {
        app.parse(argc, argv);
    } catch (const CLI::ParseError& e) {
        if (e.get_exit_code() != 0 && !app.remaining(true).empty())
            return wrong_usage(unexpected_word(app) + "\n'hactl help' lists the commands.\n");
        return std::unexpected(app.exit(e) == 0 ? ExitCode::kDone : ExitCode::kUsage);
    }
    if (help->parsed()) return print_help(app, topic);
    const auto row = rows.find(&parsed(app));
    if (row == rows.end())
        return wrong_usage("hactl: specify one of the commands below\n\n" + list_of_commands(app));
    options.is_timeout_given = options.timeout != 0;
    if (options.timeout == 0) options.timeout = row->second->needs.timeout;
    return row->second;
}

}  // namespace hb::hactl
