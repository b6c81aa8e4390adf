#include "daemons/hb-membership/control/control_server.hpp"

#include <utility>
#include <variant>

#include "common/base/overloaded.hpp"

namespace hb::membership {

ControlServer::ControlServer(skeleton::Host& host, std::unique_ptr<Clients> clients, Identity us,
                             const config::ShownNames& names, ControlDesk::Compose compose,
                             ControlDesk::Compose look, ControlDesk::Parameter parameter,
                             ControlDesk::Why why,
                             std::function<void(const ipc::AdminRequest&)> to_resource,
                             std::function<void(const FilesRequest&)> to_core)
    : host_(host),
      names_(names),
      clients_(std::move(clients)),
      to_resource_(std::move(to_resource)),
      to_core_(std::move(to_core)),
      desk_(std::move(us), std::move(compose), std::move(look), std::move(parameter),
            std::move(why)),
      timer_(host.clock(), [this]() noexcept {
          desk_.on_deadline(host_.now(), actions_);
          carry_out();
      }) {}

void ControlServer::listen(runtime::UniqueFd socket) {
    clients_->listen(std::move(socket),
                     {.on_open =
                          [this](ClientId client, const Caller& who) {
                              auto let_in = desk_.open(client, who, host_.now());
                              carry_out();
                              return let_in;
                          },
                      .on_message =
                          [this](ClientId client, const ipc::ToolToMembership& message) {
                              desk_.said(client, message, host_.now(), actions_);
                              carry_out();
                          },
                      .on_closed =
                          [this](ClientId client) {
                              desk_.closed(client);
                              carry_out();
                          }});
}

void ControlServer::resource_here() {
    desk_.resource_here(actions_);
    carry_out();
}

void ControlServer::resource_gone() {
    desk_.resource_gone(actions_);
    carry_out();
}

void ControlServer::answered(const ipc::AdminAnswer& answer) {
    desk_.answered(answer, actions_);
    carry_out();
}

void ControlServer::log_level_is(unsigned debug) {
    desk_.log_level_is(debug, actions_);
    carry_out();
}

void ControlServer::reloaded(const ipc::ReloadAnswer& answer) {
    desk_.reloaded(answer, actions_);
    carry_out();
}

void ControlServer::answered(const FilesAnswer& answer) {
    desk_.files_answered(answer, actions_);
    carry_out();
}

void ControlServer::changed() {
    desk_.changed(host_.now());
    timer_.arm(desk_.next_deadline());
}

void ControlServer::figures_changed() {
    if (desk_.status_is_followed()) changed();
}

void ControlServer::tell(const Event& event) {
    desk_.tell(event, actions_);
    carry_out();
}

void ControlServer::send(ToClient& to) {
    std::visit(Overloaded{[](ipc::Status&) {}, [](ipc::FilesShown&) {},  // it is sealed
                          [this](auto& message) { names_.hide_in(message); }},
               to.message);
    clients_->send(to.client, to.message);
}

void ControlServer::carry_out() {
    if (carrying_out_) return;  // what is new is carried out by the loop below
    carrying_out_ = true;
    for (std::size_t i = 0; i < actions_.size(); ++i) {
        DeskAction action = std::move(actions_[i]);
        std::visit(
            Overloaded{[this](ToClient& to) { send(to); },
                       [this](const DropClient& gone) { clients_->drop(gone.client, gone.why); },
                       [this](ipc::AdminRequest& request) {
                           request.group = names_.real(request.group);
                           to_resource_(request);
                       },
                       [this](const FilesRequest& request) { to_core_(request); },
                       [this](const ipc::SilenceLink& silence) {
                           host_.send(ipc::Program::kComm, ipc::MembershipToComm(silence));
                       },
                       [this](const auto& for_master) { host_.tell_master(for_master); }},
            action);
    }
    actions_.clear();
    carrying_out_ = false;
    timer_.arm(desk_.next_deadline());
}

}  // namespace hb::membership
