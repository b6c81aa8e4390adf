#include "tests/unit/proto/codecs.hpp"

#include "common/ipc/comm_membership.hpp"
#include "common/ipc/comm_resource.hpp"
#include "common/ipc/health_checker.hpp"
#include "common/ipc/health_membership.hpp"
#include "common/ipc/health_resource.hpp"
#include "common/ipc/membership_ipfail.hpp"
#include "common/ipc/membership_resource.hpp"
#include "common/model/file_tree.hpp"
#include "common/model/orders.hpp"
#include "proto/codec.hpp"

namespace hb::test {
namespace {

template <typename Value>
std::string survives(const Value& value, const std::string& bytes) {
    const Result<Value> back = proto::decode<Value>(bytes);
    if (!back) return "refused: " + back.error().text;
    if (*back != value) return "another value came back";
    return proto::encode(*back) == bytes ? "" : "the same value gave other bytes";
}

template <typename Value>
Codec codec(std::string message) {
    return {std::move(message),
            [](Random& random) -> Result<std::string> {
                const auto value = random.make<Value>();
                std::string bytes = proto::encode(value);
                if (std::string wrong = survives(value, bytes); !wrong.empty())
                    return failure(std::move(wrong));
                return bytes;
            },
            [](std::string_view bytes) -> std::string {
                const Result<Value> value = proto::decode<Value>(bytes);
                if (value) return survives(*value, proto::encode(*value));
                return value.error().text.empty() ? "refused without a reason" : "";
            }};
}

}  // namespace

std::vector<Codec> all_codecs() {
    return {
        codec<ipc::Hello>("Hello"),
        codec<ipc::CommToMembership>("CommToMembership"),
        codec<ipc::MembershipToComm>("MembershipToComm"),
        codec<ipc::CommToResource>("CommToResource"),
        codec<ipc::ResourceToComm>("ResourceToComm"),
        codec<ipc::ResourceToConnections>("ResourceToConnections"),
        codec<ipc::ConnectionsToResource>("ConnectionsToResource"),
        codec<ipc::MembershipToResource>("MembershipToResource"),
        codec<ipc::ResourceToMembership>("ResourceToMembership"),
        codec<ipc::MembershipToIpfail>("MembershipToIpfail"),
        codec<ipc::IpfailToMembership>("IpfailToMembership"),
        codec<ipc::ResourceToFence>("ResourceToFence"),
        codec<ipc::HealthToResource>("HealthToResource"),
        codec<ipc::ResourceToHealth>("ResourceToHealth"),
        codec<ipc::HealthToChecker>("HealthToChecker"),
        codec<ipc::CheckerToHealth>("CheckerToHealth"),
        codec<ipc::HealthToMembership>("HealthToMembership"),
        codec<ipc::FenceToResource>("FenceToResource"),
        codec<ipc::ToolToMembership>("ToolToMembership"),
        codec<ipc::MembershipToTool>("MembershipToTool"),
        codec<ipc::MasterToDaemon>("MasterToDaemon"),
        codec<ipc::DaemonToMaster>("DaemonToMaster"),
        codec<ipc::Setup>("Setup"),
        codec<FrameBody>("FrameBody"),
        codec<ViewTopic>("ViewTopic"),
        codec<Report>("Report"),
        codec<Table>("Table"),
        codec<PingReport>("PingReport"),
        codec<FilesTopic>("FilesTopic"),
        codec<ChecksTopic>("ChecksTopic"),
        codec<WitnessFrame>("WitnessFrame"),
        codec<BgpState>("BgpState"),
        codec<OutageRecord>("OutageRecord"),
        codec<Tree>("Tree"),
        codec<TreeRecord>("TreeRecord"),
        codec<TreeLetter>("TreeLetter"),
        codec<TreeChange>("TreeChange"),
        codec<TreeResult>("TreeResult"),
        codec<Orders>("Orders"),
    };
}

}  // namespace hb::test
