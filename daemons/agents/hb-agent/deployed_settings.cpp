#include "daemons/agents/hb-agent/deployed_settings.hpp"

#include <algorithm>
#include <filesystem>
#include <ranges>
#include <set>

#include "common/base/text.hpp"
#include "common/config/host/script_facts.hpp"

namespace hb::agent {
namespace {

// An upgrade of compose changes no file of the stack, and may change its opinion.
constexpr Duration kBetweenComparisons = 10min;

// Compose does not tell which files it has read. So every word of the known ones that names a file
// counts too, such as the value of `env_file` or `include`. A wrong guess only prevents a report.
std::string latest_change_of_files(const config::StackPlace& place) {
    namespace fs = std::filesystem;
    std::set<fs::path> known(place.files.begin(), place.files.end());
    known.insert(place.env_files.begin(), place.env_files.end());
    std::error_code none;
    for (const std::string& directory : {place.directory, place.home})
        for (const auto& entry : fs::directory_iterator(directory, none))
            if (const std::string name = entry.path().filename();
                name == ".env" || (name.contains("compose") && name.ends_with("ml")))
                known.insert(entry.path());
    std::set<fs::path> all = known;
    for (const fs::path& file : known) {
        std::string text = config::script_text(file);
        std::ranges::replace_if(
            text, [](char each) { return std::string_view("\t\r\n\"',:=[]{}").contains(each); },
            ' ');
        for (const std::string_view word : split(text, ' '))
            if (word.contains("env") || word.ends_with("ml"))
                all.insert(place.home / fs::path(word));
    }
    std::string latest;
    for (const fs::path& file : all)
        latest = std::max(latest, time_of_last_change(file));
    return latest;
}

bool has_new_image(const Engine& engine, const Containers& all) {
    return std::ranges::any_of(all, [&](const EngineContainer& container) {
        return engine.ask({"image", "inspect", "--format={{.Id}}", container.image_name}).text() !=
               container.image;
    });
}

}  // namespace

void compare_with_files(Engine& engine, const Containers& own, ContainerNote& note, MonoTime now) {
    Compose* const stack = engine.stack();
    if (stack == nullptr) return;
    std::string subject = latest_change_of_files(stack->place());
    Containers running;
    for (const EngineContainer& container : own) {
        if (!container.is_alive() || container.is_one_off) continue;
        running.push_back(container);
        subject += " " + container.id;
    }
    if (running.empty() ||
        (subject == note.compared && note.compared_at > now - kBetweenComparisons))
        return;
    note.compared = subject;
    note.compared_at = now;
    const Containers replaced = stack->would_replace(running);
    const bool may_be_upgrade = !replaced.empty() && has_new_image(engine, running);
    // A file may have been edited while compose was being asked.
    const std::string changed_at = latest_change_of_files(stack->place());
    for (NotedContainer& noted : note.containers) {
        const auto container = std::ranges::find(replaced, noted.id, &EngineContainer::id);
        // The mark outlasts an edit, which may be a failed attempt at the repair.
        noted.is_unlike_files =
            container != replaced.end() &&
            (noted.is_unlike_files || (!may_be_upgrade && container->created_at > changed_at));
    }
}

std::string unlike_its_files(const Containers& own, const ContainerNote& note) {
    // The engine lists the newest first, and those may only be replaced along with one they need.
    for (const EngineContainer& container : own | std::views::reverse)
        if (const auto noted =
                std::ranges::find(note.containers, container.id, &NotedContainer::id);
            noted != note.containers.end() && noted->is_unlike_files)
            return container.name;
    return {};
}

}  // namespace hb::agent
