#include "common/config/compare.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <map>
#include <set>

#include "common/base/fingerprint.hpp"
#include "common/config/canonical_text.hpp"
#include "common/config/directives.hpp"

namespace hb::config {
namespace {

std::string in_words(const std::vector<std::string>& values) {
    return values.empty() ? "not given" : fmt::format("'{}'", fmt::join(values, "', '"));
}

std::vector<std::string> values_of(const std::string& label) {
    if (label.empty()) return {};
    return {label};
}

// Each node may call a group as it likes.
Group without_label(Group group) {
    group.label.clear();
    return group;
}

class Comparison {
  public:
    Comparison(const NodeFiles& here, const NodeFiles& there) : here_(here), there_(there) {}

    [[nodiscard]] std::vector<Diagnostic> run() {
        ha_cf();
        groups();
        keys();
        return std::move(found_);
    }

  private:
    void say(Severity severity, const char* file, std::string text) {
        found_.push_back({{.file = file, .line = 0, .column = 0}, severity, std::move(text)});
    }
    // "is A on node1, and B on node2"
    [[nodiscard]] std::string both(const std::vector<std::string>& a,
                                   const std::vector<std::string>& b) const {
        return fmt::format("{} on {}, and {} on {}", in_words(a), here_.node, in_words(b),
                           there_.node);
    }

    void ha_cf() {
        // What stands behind each directive here, and there.
        std::map<std::string_view, std::array<std::vector<std::string>, 2>> values;
        for (const CanonicalLine& line : CanonicalText(here_.settings).lines())
            values[line.directive][0].push_back(line.text);
        for (const CanonicalLine& line : CanonicalText(there_.settings).lines())
            values[line.directive][1].push_back(line.text);
        for (const auto& [name, both_values] : values) {
            const auto& [a, b] = both_values;
            if (a == b) continue;
            const Directive& d = *find_directive(name);
            if (name == "node")
                say(Severity::kError, "ha.cf",
                    fmt::format("the node list is {}. Nodes can communicate only if their lists "
                                "are the same",
                                both(a, b)));
            else if (d.has_secrets)
                say(Severity::kWarning, "ha.cf",
                    fmt::format("the fence devices are configured differently on {} and {}",
                                here_.node, there_.node));
            else if (d.redact != nullptr)
                say(d.per_node ? Severity::kNote : Severity::kWarning, "ha.cf",
                    fmt::format("the '{}' lines in ha.cf differ between {} and {}", name,
                                here_.node, there_.node));
            else
                say(d.per_node ? Severity::kNote : Severity::kWarning, "ha.cf",
                    fmt::format("the setting '{}' is {}", name, both(a, b)));
        }
    }

    void groups() {
        const auto find = [](const Settings& settings, const GroupName& name) {
            return std::ranges::find(settings.groups, name, &Group::name);
        };
        const auto missing = [&](const Group& group, const std::string& on,
                                 const std::string& not_on) {
            say(Severity::kError, "haresources",
                fmt::format("group {} is configured on {} but not on {}. No node is allowed to "
                            "start the group until the files agree",
                            group.name, on, not_on));
        };
        for (const Group& group : here_.settings.groups) {
            const auto other = find(there_.settings, group.name);
            if (other == there_.settings.groups.end()) {
                missing(group, here_.node, there_.node);
                continue;
            }
            const std::string a = words_of(here_.settings, without_label(group));
            const std::string b = words_of(there_.settings, without_label(*other));
            if (group.label != other->label)
                say(Severity::kNote, "haresources",
                    fmt::format("the label of group {} is {}", group.name,
                                both(values_of(group.label), values_of(other->label))));
            if (a != b)
                say(Severity::kError, "haresources",
                    fmt::format(
                        "group {} is defined as {}. The definition must be the same on all nodes",
                        group.name, both({a}, {b})));
        }
        for (const Group& group : there_.settings.groups)
            if (find(here_.settings, group.name) == here_.settings.groups.end())
                missing(group, there_.node, here_.node);
    }

    // One node signs with a key that the other has to know.
    void keys() {
        const auto signs = [&](const NodeFiles& from, const NodeFiles& to) {
            const auto key = from.keys.keys.find(from.keys.sign_with);
            if (key == from.keys.keys.end()) return;
            const auto known = to.keys.keys.find(key->first);
            if (known != to.keys.keys.end() && known->second == key->second) return;
            say(Severity::kError, "authkeys",
                fmt::format("{} signs its messages with key {}, but {}. As a result, {} rejects "
                            "everything that {} sends",
                            from.node, key->first,
                            known == to.keys.keys.end() ? to.node + " does not have that key"
                                                        : "that key is different on " + to.node,
                            to.node, from.node));
        };
        signs(here_, there_);
        signs(there_, here_);
        if (std::ranges::none_of(found_,
                                 [](const Diagnostic& d) { return d.at.file == "authkeys"; }) &&
            here_.keys.sign_with != there_.keys.sign_with)
            say(Severity::kNote, "authkeys",
                fmt::format("{} signs its messages with key {}, while {} uses key {}. This works, "
                            "because both nodes have both keys",
                            here_.node, here_.keys.sign_with, there_.node, there_.keys.sign_with));
    }

    const NodeFiles& here_;
    const NodeFiles& there_;
    std::vector<Diagnostic> found_;
};

}  // namespace

std::vector<Diagnostic> compare(const NodeFiles& here, const NodeFiles& there) {
    return Comparison(here, there).run();
}

ConfigDigests digests(const Settings& settings) {
    Settings shared = settings;
    for (FenceDevice& device : shared.fencing.devices)
        device.parameters.clear();  // hb-fence's only
    std::string ha_cf;
    for (const CanonicalLine& line : CanonicalText(shared).lines())
        if (!find_directive(line.directive)->per_node)
            ha_cf.append(line.directive).append(" ").append(line.text).append("\n");
    std::multiset<std::string> groups;  // the order of the lines means nothing
    for (const Group& group : shared.groups)
        groups.insert(words_of(shared, without_label(group)) + '\n');
    std::string haresources;
    for (const std::string& line : groups)
        haresources += line;
    // Never 0: that is "not said".
    return {.ha_cf = std::max<std::uint64_t>(fingerprint64(ha_cf), 1),
            .haresources = std::max<std::uint64_t>(fingerprint64(haresources), 1)};
}

}  // namespace hb::config
