#include "common/runtime/command_line.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <getopt.h>

#include <algorithm>
#include <cstdio>
#include <set>

#include "common/base/text.hpp"
#include "common/base/version.hpp"

namespace hb::runtime {

namespace {

enum : int { kFirstOption = 256, kHelpOption = 'h', kVersionOption = 'V' };

std::string standard_of(const Option& option) {
    if (const auto* text = std::get_if<std::string*>(&option.value); text && !(*text)->empty())
        return fmt::format(" [{}]", **text);
    return option.required ? " (required)" : "";
}

void print_help(const CommandLine& line) {
    fmt::print(
        "{}\nusage: {} [options]{}\n\n", line.about, line.program,
        line.rest == nullptr ? "" : " [--] word...\nThe words are the arguments described above.");
    for (const Option& option : line.options) {
        if (option.help.empty()) continue;
        const bool is_flag = std::holds_alternative<bool*>(option.value);
        fmt::print("  --{:<18} {}{}\n", std::string(option.name) + (is_flag ? "" : " X"),
                   option.help, standard_of(option));
    }
    fmt::print("  --{:<18} this text\n  --{:<18} the version\n", "help", "version");
}

// Why the text is no value of the option; empty: it is taken.
std::string take(const Option& option, std::string_view text) {
    if (!option.words.empty() && !std::ranges::contains(option.words, text))
        return fmt::format("--{} must be one of {}, not '{}'", option.name,
                           fmt::join(option.words, ", "), text);
    if (auto* const* word = std::get_if<std::string*>(&option.value)) **word = text;
    if (auto* const* number = std::get_if<unsigned*>(&option.value)) {
        const auto value = whole_number<unsigned>(text);
        if (!value) return fmt::format("--{} must be a whole number, not '{}'", option.name, text);
        **number = *value;
    }
    return {};
}

}  // namespace

std::string_view program_name(int argc, char** argv) {
    const std::string_view path = argc > 0 ? argv[0] : "";
    return path.substr(path.rfind('/') + 1);
}

std::optional<int> parse_command_line(int argc, char** argv, const CommandLine& line) {
    std::vector<::option> known;
    for (const Option& option : line.options)
        known.push_back(
            {option.name,
             std::holds_alternative<bool*>(option.value) ? no_argument : required_argument, nullptr,
             kFirstOption + static_cast<int>(known.size())});
    known.push_back({"help", no_argument, nullptr, kHelpOption});
    known.push_back({"version", no_argument, nullptr, kVersionOption});
    known.push_back({});

    std::vector<std::string> wrong;
    std::set<std::string_view> given;
    ::optind = 0;  // from the start, also when this is not the first command line of the process
    ::opterr = 0;
    const char* letters = line.rest == nullptr ? ":h" : "+:h";
    for (int found = 0;
         (found = ::getopt_long(argc, argv, letters, known.data(), nullptr)) != -1;) {
        if (found == kHelpOption) {
            print_help(line);
            return 0;
        }
        if (found == kVersionOption) {
            fmt::print("{} {}\n", line.program, kVersion);
            return 0;
        }
        if (found == '?' || found == ':') {
            const bool is_letter = ::optopt > 0 && ::optopt < kFirstOption;
            wrong.push_back(fmt::format("{} '{}'",
                                        found == ':' ? "no value after" : "unknown option",
                                        is_letter ? std::string{'-', static_cast<char>(::optopt)}
                                                  : std::string(argv[::optind - 1])));
            continue;
        }
        const Option& option = line.options[static_cast<std::size_t>(found - kFirstOption)];
        given.insert(option.name);
        if (auto* const* flag = std::get_if<bool*>(&option.value))
            **flag = true;
        else if (std::string why = take(option, ::optarg); !why.empty())
            wrong.push_back(std::move(why));
    }
    if (line.rest != nullptr)
        line.rest->assign(argv + ::optind, argv + argc);
    else if (::optind < argc)
        wrong.push_back(fmt::format("'{}' is not a valid option", argv[::optind]));
    for (const Option& option : line.options)
        if (option.required && !given.contains(option.name))
            wrong.push_back(fmt::format("--{} is missing", option.name));
    for (const std::string& why : wrong)
        fmt::print(stderr, "{}: {} (see --help)\n", line.program, why);
    return wrong.empty() ? std::nullopt : std::optional(kWrongUsage);
}

}  // namespace hb::runtime
