#include "daemons/hb-membership/views/status_view.hpp"

namespace hb::membership {
namespace {

NodeView of_self(const MembershipSettings& settings, const Judging& judging,
                 const Replication& own) {
    NodeView view;
    view.node = settings.self;
    view.status = judging.local_status();
    view.incarnation = settings.incarnation;
    view.config = settings.config;
    view.release = settings.release;
    view.report = own.report();
    view.table = own.table();
    view.leaving = view.report && view.report->leaving;
    if (own.checks() != nullptr) view.checks = own.checks()->checks;
    if (own.checks() != nullptr) view.troubles = own.checks()->troubles;
    if (own.checks() != nullptr) view.record = own.checks()->record;
    return view;
}

NodeView of_peer(const Peer& p) {
    NodeView view;
    view.node = p.node;
    view.status = p.status;
    view.leaving = p.leaving();
    if (p.incarnation != Incarnation{}) view.incarnation = p.incarnation;
    if (p.last_heard != kNever) view.last_heard = p.last_heard;
    view.links = p.links;
    if (p.published.view) {
        view.config = p.published.view->value.config;
        view.release = p.published.view->value.release;
        if (view.release.version.empty()) view.release.version = kUntoldVersion;
    }
    if (p.published.report) view.report = p.published.report->value;
    if (p.published.table) view.table = p.published.table->value;
    if (p.published.checks && p.heard()) view.checks = p.published.checks->value.checks;
    if (const ChecksTopic* const checks = p.present_checks()) {
        view.troubles = checks->troubles;
        view.record = checks->record;
    }
    return view;
}

}  // namespace

StatusView make_status(const MembershipSettings& settings, const Peers& peers,
                       const Judging& judging, const Views& views, const Replication& own) {
    StatusView status;
    status.self = settings.self;
    status.link_names = judging.links();
    for (const Peer& p : peers) {
        status.nodes.push_back(p.node == settings.self ? of_self(settings, judging, own)
                                                       : of_peer(p));
        status.nodes.back().name = settings.node_names[rank(p.node)];
        if (p.node != settings.self && p.hearing == ipc::Hearing::kNever && judging.listening())
            status.first_wait_ends = judging.silent_at(p);
    }
    status.accepted = views.accepted();
    status.follows = views.follows();
    if (!status.accepted) return status;
    const NodeId coordinator = status.accepted->id.coordinator;
    if (coordinator == settings.self) {
        status.installed = views.installed();
    } else {
        const Peer& c = peers[rank(coordinator)];
        status.installed = c.published.view && c.published.view->value.installed &&
                           c.accepted() != nullptr && *c.accepted() == *status.accepted;
    }
    return status;
}

}  // namespace hb::membership
