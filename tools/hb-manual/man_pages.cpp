#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <map>
#include <stdexcept>
#include <utility>

#include "common/base/text.hpp"
#include "common/config/directives.hpp"
#include "common/config/reload_plan.hpp"
#include "tools/hactl/command_table.hpp"
#include "tools/hb-manual/pages.hpp"

namespace hb::manual {
namespace {

// An option that so many commands have, with one meaning, is described once.
constexpr int kCommonFrom = 5;

// For troff: a backslash, a hyphen that is no dash, a line that looks like a request.
std::string escaped(std::string_view text) {
    std::string result;
    for (const char c : text) {
        if (c == '\\') {
            result += "\\e";
        } else if (c == '-') {
            result += "\\-";
        } else if ((c == '.' || c == '\'') && result.empty()) {
            result += fmt::format("\\&{}", c);
        } else if (c == '`') {
            result += "\"";
        } else {
            result += c;
        }
    }
    return result;
}

char upper(char c) {
    return static_cast<char>(std::toupper(static_cast<unsigned char>(c)));
}

std::string as_sentence(std::string help) {
    if (!help.empty()) help.front() = upper(help.front());
    return escaped(help) + ".\n";
}

std::string directive_entry(const config::Directive& d) {
    std::string text = fmt::format(".TP\n.B {}\n", escaped(d.name));
    if (!d.syntax.empty())
        text = fmt::format(".TP\n.BI {} \" {}\"\n", escaped(d.name), escaped(d.syntax));
    text += escaped(d.help) + "\n";
    if (d.is_idle())
        return text + fmt::format("It has no effect in ha-suite: {}.\n", escaped(d.idle));
    for (const std::string& fact : facts_of(d))
        text += escaped(fact) + "\n";
    return text;
}

std::string directive_entries(bool in_effect) {
    std::string text;
    for (const config::Directive& d : config::directives())
        if (d.is_idle() != in_effect) text += directive_entry(d);
    return text;
}

bool is_positional(const hactl::Option& option) {
    return *option.name != '-';
}

std::string value_of(const hactl::Option& option) {
    std::string value = option.rules.choices;
    std::ranges::replace(value, ' ', '|');
    if (!value.empty()) return value;
    if (!is_positional(option)) {
        if (*option.rules.value_name != '\0') return option.rules.value_name;
        return option.rules.most > 0 ? "NUMBER" : "VALUE";
    }
    value = option.name;
    std::ranges::transform(value, value.begin(), upper);
    return value;
}

std::string usage_of(const hactl::Option& option) {
    const std::string value = fmt::format("\\fI{}\\fR", escaped(value_of(option)));
    if (is_positional(option)) {
        const bool is_list =
            std::holds_alternative<std::vector<std::string> hactl::Options::*>(option.member);
        return is_list ? value + "..." : value;
    }
    std::string name = option.name;  // "--wait,!--no-wait"
    std::erase(name, '!');
    std::ranges::replace(name, ',', '|');
    name = fmt::format("\\fB{}\\fR", escaped(name));
    return std::holds_alternative<bool hactl::Options::*>(option.member) ? name
                                                                         : name + " " + value;
}

std::string option_entry(const hactl::Option& option) {
    return fmt::format(".TP\n{}\n{}", usage_of(option), as_sentence(option.help));
}

// Each command is described once: at its own mark, or else among the others.
class CommandEntries {
  public:
    CommandEntries() {
        std::erase_if(left_, [](const hactl::Command& command) { return !command.run; });
        for (const hactl::Command& command : left_)
            for (const hactl::Option& option : command.options)
                if (!is_positional(option)) ++uses_[option_entry(option)];
    }

    std::string take(std::string_view name) {
        const auto found = std::ranges::find(left_, name, &hactl::Command::name);
        if (found == left_.end())
            throw std::runtime_error(fmt::format("@{}@ is no command, or stands twice", name));
        std::string text = entry(*found);
        left_.erase(found);
        return text;
    }

    std::string take_others() {
        std::string text;
        for (const hactl::Command& command : std::exchange(left_, {}))
            text += entry(command);
        return text;
    }

    [[nodiscard]] std::string common_options() const {
        std::string text;
        for (const auto& [option, uses] : uses_)
            if (uses >= kCommonFrom) text += option;
        return text;
    }

  private:
    [[nodiscard]] std::string entry(const hactl::Command& command) const {
        std::string arguments;
        std::string options;
        std::string details;
        for (const hactl::Option& option : command.options) {
            (is_positional(option) ? arguments : options) +=
                option.rules.is_required ? " " + usage_of(option) : " [" + usage_of(option) + "]";
            const std::string text = option_entry(option);
            if (is_positional(option) || uses_.at(text) < kCommonFrom) details += text;
        }
        return fmt::format(".TP\n\\fB{}\\fR{}{}\n{}{}{}", command.name, arguments, options,
                           as_sentence(command.purpose),
                           command.needs.root ? "This command requires root.\n" : "",
                           details.empty() ? "" : ".RS\n" + details + ".RE\n");
    }

    std::vector<hactl::Command> left_ = hactl::command_table();
    std::map<std::string, int> uses_;
};

}  // namespace

std::vector<std::string> facts_of(const config::Directive& d) {
    std::vector<std::string> facts;
    if (d.form.type == config::ValueType::kNumber)
        facts.push_back(fmt::format("{} to {}.", d.least, d.most));
    if (d.shortest >= 1s) facts.push_back(fmt::format("At least {} s.", d.shortest / 1s));
    if (const std::string value = d.default_text(); !value.empty())
        facts.push_back(fmt::format("Default: {}.", value));
    if (d.repeat == config::Repeat::kOften) facts.emplace_back(kMayBeRepeated);
    if (!d.on_reload.takes_effect)
        facts.push_back(fmt::format("A change {}.", config::on_reload(d)));
    return facts;
}

std::string filled_man_page(const std::string& page) {
    CommandEntries commands;
    std::string text;
    for (std::string_view rest = page; !rest.empty();) {
        const std::string_view line = take_until(rest, '\n');
        if (line.size() < 3 || !line.starts_with('@') || !line.ends_with('@'))
            text.append(line).append("\n");
        else if (line == "@DIRECTIVES@" || line == "@ACCEPTED@")
            text += directive_entries(/*in_effect=*/line == "@DIRECTIVES@");
        else if (line == "@OTHER COMMANDS@")
            text += commands.take_others();
        else if (line == "@COMMON OPTIONS@")
            text += commands.common_options();
        else
            text += commands.take(line.substr(1, line.size() - 2));
    }
    return text;
}

}  // namespace hb::manual
