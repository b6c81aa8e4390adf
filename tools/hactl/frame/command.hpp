// A row of the table of commands (../command_table.cpp).
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "tools/hactl/frame/session.hpp"

namespace hb::hactl {

// The lists are words with a space between them.
struct OptionRules {
    bool is_required = false;
    const char* choices = "";
    unsigned least = 0;
    unsigned most = 0;  // 0: there is no range
    const char* needs = "";
    const char* excludes = "";
    const char* value_name = "";
    bool takes_one_value = false;    // each time that it is given
    bool is_installed_file = false;  // its path may stand for its name
};

struct Option {
    const char* name;  // without dashes, it is a positional argument
    std::variant<bool Options::*, unsigned Options::*, std::optional<unsigned> Options::*,
                 std::string Options::*, std::vector<std::string> Options::*>
        member;
    const char* help;
    OptionRules rules = {};
};

struct CommandNeeds {
    bool root = false;
    unsigned timeout = 60;  // the default, in seconds
    // Prints a failure if --json is given.
    void (*json_failure)(const Session&, const Stop&) = nullptr;
};

struct Command {
    std::string name;  // "witness remove" comes after "witness"
    const char* purpose;
    std::function<ExitCode(Session&)> run = {};  // none: it only has commands below it
    CommandNeeds needs = {};
    std::vector<Option> options = {};
};

[[nodiscard]] ExitCode run_command(const Command& command, Session& session);
void print_stop(const Stop& stop);

}  // namespace hb::hactl
