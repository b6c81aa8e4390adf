#include "daemons/hb-resource/ownership/outbox.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>

#include "common/base/assert.hpp"

namespace hb::resource {

std::string in_brackets(const TransitionId& id) {
    return id ? " [" + to_string(id) + "]" : std::string();
}

void Outbox::say(Level level, std::string id, std::string text, Fields fields) {
    after_publish(Event{std::move(id), level, std::move(text), std::move(fields)});
}

void Outbox::say_group(Level level, std::string id, const Group& g, std::string text,
                       Fields fields) {
    fields.emplace_back("HB_GROUP", g.settings.name);
    if (known_.view) fields.emplace_back("HB_VIEW", to_string(known_.view->id));
    if (g.transition) fields.emplace_back("HB_TRANSITION", to_string(g.transition));
    say(level, std::move(id), std::move(text), std::move(fields));
}

void Outbox::answer(const ipc::AdminRequest& r, bool ok, std::string text) {
    if (!r.dry_run)
        say(ok ? Level::kInfo : Level::kWarn, ok ? "request" : "request-refused",
            fmt::format("request from {}: {}", r.who, text));
    after_publish(ipc::AdminAnswer{.id = r.id, .ok = ok, .text = std::move(text)});
}

ipc::AdminAnswer Outbox::take_answer(std::uint64_t id) {
    const auto found = std::ranges::find_if(after_, [id](const OwnershipAction& action) {
        const auto* const answer = std::get_if<ipc::AdminAnswer>(&action);
        return answer != nullptr && answer->id == id;
    });
    HB_ASSERT(found != after_.end());
    ipc::AdminAnswer answer = std::get<ipc::AdminAnswer>(std::move(*found));
    after_.erase(found);
    return answer;
}

void Outbox::move(std::vector<OwnershipAction>& from, std::vector<OwnershipAction>& to) {
    to.insert(to.end(), std::make_move_iterator(from.begin()), std::make_move_iterator(from.end()));
    from.clear();
}

}  // namespace hb::resource
