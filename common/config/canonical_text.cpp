#include "common/config/canonical_text.hpp"

#include <fmt/format.h>

#include "common/config/data_spec.hpp"
#include "common/config/directives.hpp"

namespace hb::config {
namespace {

// As they were written, line by line.
void print_idle(const Directive& d, const Settings& s, CanonicalText& text) {
    const auto raw = s.raw.find(std::string(d.name));
    if (raw == s.raw.end()) return;
    for (std::string_view lines = raw->second;;) {
        const std::size_t end = lines.find('\n');
        text.add(d.name, std::string(lines.substr(0, end)));
        if (end == std::string_view::npos) return;
        lines.remove_prefix(end + 1);
    }
}

void print_value(const Directive& d, const Settings& s, CanonicalText& text) {
    std::string value = d.form.text(d, s);
    if (value.empty()) return;
    Settings standard = d.derive == nullptr ? Settings{} : s;
    if (d.derive != nullptr) d.derive(standard);
    const bool is_default = value == d.form.text(d, standard);
    if (!is_default || (d.prints_default != nullptr && d.prints_default(s)))
        text.add_value(d.name, std::move(value), is_default);
}

}  // namespace

CanonicalText::CanonicalText(const Settings& settings, const Places& places, Defaults defaults)
    : defaults_(defaults) {
    for (const Directive& d : directives()) {
        if (d.is_idle())
            print_idle(d, settings, *this);
        else if (d.form.print != nullptr)
            d.form.print(settings, *this);
        else
            print_value(d, settings, *this);
    }
    for (CanonicalLine& line : lines_) {
        const auto given = places.directives.find(std::string(line.directive));
        if (line.at.line == 0 && given != places.directives.end()) line.at = given->second;
    }
}

std::map<std::string_view, std::vector<CanonicalLine>> CanonicalText::by_directive() const {
    std::map<std::string_view, std::vector<CanonicalLine>> sorted;
    for (const CanonicalLine& line : lines_)
        sorted[line.directive].push_back(line);
    return sorted;
}

void CanonicalText::add(std::string_view directive, std::string text, const Position& at) {
    lines_.push_back({directive, std::move(text), at});
}

void CanonicalText::add_value(std::string_view directive, std::string text, bool is_default) {
    if (!is_default || defaults_ == Defaults::kPrinted) add(directive, std::move(text));
}

std::string print_ha_cf(const Settings& settings, Defaults defaults) {
    std::string text;
    for (const CanonicalLine& line : CanonicalText(settings, {}, defaults).lines())
        text += fmt::format("{} {}\n", line.directive, line.text);
    return text;
}

std::string print_haresources(const Settings& s) {
    std::string text;
    for (const Group& group : s.groups)
        text += words_of(s, group) + '\n';
    return text;
}

std::string words_of(const Settings& s, const Group& group) {
    std::string text = s.node_name(group.preferred);
    if (!group.label.empty()) text += " " + group.label + " =";
    for (const Resource& resource : group.resources)
        text += " " + with_data_options(resource);
    return text;
}

namespace {

// Without what does not change the meaning: positions, spelling.
Settings essence(Settings s) {
    const auto forget = [](auto& items) {
        for (auto& item : items)
            item.position = {};
    };
    forget(s.media);
    forget(s.respawn);
    forget(s.notify);
    forget(s.health);
    forget(s.files);
    forget(s.status_pages);
    forget(s.pings);
    forget(s.apiauth);
    forget(s.monitoring.overrides);
    forget(s.call_times);
    forget(s.provider_addresses);
    forget(s.fencing.devices);
    forget(s.groups);
    for (Group& group : s.groups)
        forget(group.resources);
    if (s.witness) s.witness->position = {};
    for (FenceDevice& device : s.fencing.devices)
        device.type = device.agent;
    std::erase_if(s.raw, [](const auto& entry) {
        const Directive* d = find_directive(entry.first);
        return d == nullptr || !d->is_idle();
    });
    return s;
}

}  // namespace

bool same_meaning(const Settings& a, const Settings& b) {
    return essence(a) == essence(b);
}

}  // namespace hb::config
