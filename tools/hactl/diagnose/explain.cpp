// hactl explain.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cstdio>
#include <vector>

#include "common/config/directives.hpp"
#include "common/config/reload_plan.hpp"
#include "common/config/suggest.hpp"
#include "tools/hactl/diagnose/commands.hpp"
#include "tools/hactl/diagnose/report_json.hpp"
#include "tools/hactl/frame/usage.hpp"

namespace hb::hactl {

namespace {

std::string values(const config::Directive& d) {
    using config::ValueType;
    switch (d.form.type) {
        case ValueType::kTime:
            return fmt::format(
                "a time such as 2, 2s, 500ms or 1min (the default unit is seconds){}",
                d.none.empty() ? "" : "; or off");
        case ValueType::kNumber:
            return fmt::format("a whole number from {} to {}{}{}", d.least, d.most,
                               d.unit.empty() ? "" : ", in ", d.unit);
        case ValueType::kChoice:
            if (d.is_switch()) return "on (also yes, true, y, 1) or off (also no, false, n, 0)";
            return fmt::format("one of: {}", fmt::join(d.words(), ", "));
        case ValueType::kPath:
            return "an absolute path";
        case ValueType::kWord:
        case ValueType::kMedium:
        case ValueType::kLine:
            return {};
    }
    return {};
}

std::string entry(const config::Directive& d) {
    std::string text = fmt::format("{} {}\n", d.name, d.syntax) + wrapped(d.help, "    ");
    const auto line = [&](std::string_view name, std::string_view value) {
        if (!value.empty()) text += wrapped(fmt::format("{}: {}", name, value), "    ");
    };
    line("Value", values(d));
    line("Default", d.default_text());
    line("May be given", d.repeat == config::Repeat::kOften ? "more than once" : "once");
    if (d.per_node) line("May differ between nodes", "yes");
    if (!d.is_idle())
        text += wrapped(fmt::format("A change {}{}.", config::on_reload(d),
                                    d.on_reload.takes_effect ? " when you run 'hactl reload'" : ""),
                        "    ");
    if (d.is_idle())
        line("No effect",
             fmt::format("this directive is accepted only for compatibility with Heartbeat ({})",
                         d.idle));
    return text;
}

}  // namespace

ExitCode run_explain(const Options& options) {
    const std::string& directive = options.directive;
    if (directive.empty() && options.json) {
        fmt::print("{}", directives_json(config::directives()));
        return ExitCode::kDone;
    }
    if (directive.empty()) {
        for (const config::Directive& d : config::directives())
            fmt::print("{:<24} {}\n", d.name, d.syntax);
        return ExitCode::kDone;
    }
    if (const config::Directive* d = config::find_directive(directive)) {
        fmt::print("{}", options.json ? directives_json({d, 1}) : entry(*d));
        return ExitCode::kDone;
    }
    std::vector<std::string_view> names;
    for (const config::Directive& d : config::directives())
        names.push_back(d.name);
    const std::string similar = config::did_you_mean(directive, names);
    fail(ExitCode::kUsage,
         fmt::format("there is no directive '{}'{}", directive,
                     similar.empty() ? "; 'hactl explain' lists all directives" : similar));
}

}  // namespace hb::hactl
