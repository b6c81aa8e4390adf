#include "daemons/lib/skeleton/supervisor_link.hpp"

#include <fmt/format.h>

#include <cstdlib>
#include <utility>

#include "proto/codec.hpp"

namespace hb::skeleton {

namespace {

// A variable and no option: a notify line may name the hb-message of another version.
constexpr char kSupervisedVariable[] = "HA_SUITE_SUPERVISED";
constexpr int kSupervisorFd = 5;

}  // namespace

SupervisorLink::SupervisorLink(runtime::EventLoop& loop, OnQuestion on_question)
    : on_question_(std::move(on_question)) {
    if (::getenv(kSupervisedVariable) == nullptr) return;
    ::unsetenv(kSupervisedVariable);
    channel_ = std::make_unique<runtime::Channel>(
        loop, runtime::UniqueFd(kSupervisorFd),
        runtime::Channel::Callbacks{
            .on_message =
                [this](std::string_view bytes, const std::vector<runtime::UniqueFd>&) noexcept {
                    const auto message = proto::decode<ipc::MasterToDaemon>(bytes);
                    if (!message || !std::holds_alternative<ipc::AreYouThere>(*message)) return;
                    if (on_question_) on_question_();
                    answer();
                },
            .on_closed = [](runtime::CloseReason) noexcept {}});
    answer();
}

void SupervisorLink::report(std::optional<HostTrouble> trouble) {
    if (trouble == state_.trouble) return;
    state_.trouble = std::move(trouble);
    answer();
}

void SupervisorLink::set_listening(bool is_listening) {
    if (std::exchange(state_.is_listening, is_listening) != is_listening) answer();
}

void SupervisorLink::answer() {
    if (channel_) channel_->send(proto::encode(ipc::DaemonToMaster(state_)));
}

Result<std::unique_ptr<ChildLink>> ChildLink::open(runtime::EventLoop& loop,
                                                   runtime::ChildSpec& child, OnAnswer on_answer) {
    Result<runtime::ChannelPair> pair = runtime::make_channel_pair();
    if (!pair) return std::unexpected(pair.error());
    std::unique_ptr<ChildLink> link(new ChildLink);
    link->other_end_ = std::move(pair->second);
    child.fds.push_back({.fd = link->other_end_.get(), .as = kSupervisorFd});
    child.environment.push_back(fmt::format("{}=1", kSupervisedVariable));
    link->channel_ = std::make_unique<runtime::Channel>(
        loop, std::move(pair->first),
        runtime::Channel::Callbacks{
            .on_message =
                [on_answer = std::move(on_answer)](
                    std::string_view bytes,
                    const std::vector<runtime::UniqueFd>&) mutable noexcept {
                    const auto message = proto::decode<ipc::DaemonToMaster>(bytes);
                    if (message && std::holds_alternative<ipc::StillHere>(*message))
                        on_answer(std::get<ipc::StillHere>(*message));
                },
            .on_closed = [](runtime::CloseReason) noexcept {}});
    return link;
}

void ChildLink::ask() {
    channel_->send(proto::encode(ipc::MasterToDaemon(ipc::AreYouThere{})));
}

}  // namespace hb::skeleton
