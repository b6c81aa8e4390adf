#include "proto/codec.hpp"

#include <google/protobuf/arena.h>
#include <google/protobuf/message_lite.h>
#include <google/protobuf/stubs/logging.h>

#include <array>
#include <cstddef>
#include <variant>

#include "comm_membership.pb.h"
#include "comm_resource.pb.h"
#include "common/compat/condition_fields.hpp"
#include "common/ipc/comm_membership.hpp"
#include "common/ipc/comm_resource.hpp"
#include "common/ipc/connections.hpp"
#include "common/ipc/control.hpp"
#include "common/ipc/fence_resource.hpp"
#include "common/ipc/health_checker.hpp"
#include "common/ipc/health_membership.hpp"
#include "common/ipc/health_resource.hpp"
#include "common/ipc/hello.hpp"
#include "common/ipc/master.hpp"
#include "common/ipc/membership_ipfail.hpp"
#include "common/ipc/membership_resource.hpp"
#include "common/model/file_tree.hpp"
#include "common/model/orders.hpp"
#include "connections.pb.h"
#include "control.pb.h"
#include "fence_resource.pb.h"
#include "group_files.pb.h"
#include "health_checker.pb.h"
#include "health_membership.pb.h"
#include "health_resource.pb.h"
#include "hello.pb.h"
#include "master.pb.h"
#include "membership_ipfail.pb.h"
#include "membership_resource.pb.h"
#include "node.pb.h"
#include "proto/frame_types.hpp"
#include "proto/tables.hpp"
#include "witness.pb.h"

namespace hb::proto {

namespace {

template <HasFields Value>
void store_all(const Value& from, auto& message, Writer& out) {
    store_fields(from, message, out);
}
template <HasFields Value>
void load_all(Value& to, const auto& message, Reader& in) {
    load_fields(to, message, in);
}

// What a channel carries is one of several messages.
template <typename... Values>
void store_all(const std::variant<Values...>& from, auto& message, Writer& out) {
    std::visit(
        [&](const auto& value) { store(value, Slot(message, "message", in_channel(&value)), out); },
        from);
}
template <typename... Values>
void load_all(std::variant<Values...>& to, const auto& message, Reader& in) {
    const auto is = [&]<typename Value>(const Value* type) {
        const Slot from(message, "message", in_channel(type));
        if (from.has()) load(to.template emplace<Value>(), from, in);
        return from.has();
    };
    if (!(is(static_cast<const Values*>(nullptr)) || ...)) in.refuse("the message type is unknown");
}

// A heartbeat fits into its first block, which is never given back. Between two heartbeats the
// caches go cold, so all kinds of messages share that one.
google::protobuf::Arena& empty_arena() {
    alignas(std::max_align_t) static thread_local std::array<char, 4096> first_block;
    static thread_local google::protobuf::Arena arena(first_block.data(), first_block.size());
    arena.Reset();
    return arena;
}

// Calls `use` with an empty message, made of few large pieces of memory: a report of many groups
// has thousands of parts. These pieces stay, so messages with keys are made elsewhere.
template <typename Message>
auto with_message(auto use) {
    if constexpr (std::same_as<Message, pb::Setup> || std::same_as<Message, pb::MasterToDaemon>) {
        Message message;
        return use(message);
    } else if constexpr (std::same_as<Message, pb::Report>) {
        // It has the shape of the one before, whose parts are used again.
        static thread_local Message message;
        message.Clear();
        return use(message);
    } else {
        return use(*google::protobuf::Arena::CreateMessage<Message>(&empty_arena()));
    }
}

template <typename Message>
std::string to_bytes(const auto& value) {
    return with_message<Message>([&](Message& message) {
        Writer out;
        store_all(value, message, out);
        return message.SerializeAsString();
    });
}

template <typename Message, typename Value>
Result<Value> from_bytes(std::string_view bytes, std::size_t most) {
    // The library would write a line to stderr for every text that is not UTF-8: bytes from outside
    // must not be able to fill a log.
    [[maybe_unused]] static const auto before = google::protobuf::SetLogHandler(nullptr);
    return with_message<Message>([&](Message& message) {
        Reader in;
        Value value{};
        if (bytes.size() > most)
            in.refuse("message: too long");
        else if (!message.ParseFromArray(bytes.data(), static_cast<int>(bytes.size())))
            in.refuse("message: malformed");
        else
            load_all(value, message, in);
        if constexpr (std::same_as<Message, pb::Report>)
            if (!in.good()) message = {};  // bad bytes keep no memory
        return in.finish(std::move(value));
    });
}

}  // namespace

void store(const Report& from, auto to, Writer&, Relayed) {
    to.set(to_bytes<pb::Report>(from));
}
void load(Report& to, auto from, Reader& in, Relayed) {
    Result<Report> report = from_bytes<pb::Report, Report>(from.get(), limits::kBodyBytes);
    if (!report) return in.refuse(report.error().text);
    to = std::move(*report);
}

void store(const auto& from, auto to, Writer& out, Translated) {
    if (!from.empty()) store_fields(compat::to_fields(from), to.message, out);
}
void load(auto& to, auto from, Reader& in, Translated) {
    decltype(compat::to_fields(to)) fields;
    load_fields(fields, from.message, in);
    if (in.good()) to = compat::from_fields(fields);
}

#define HB_CODEC(Value, Message, most)                  \
    template <>                                         \
    std::string encode(const Value& value) {            \
        return to_bytes<Message>(value);                \
    }                                                   \
    template <>                                         \
    Result<Value> decode(std::string_view bytes) {      \
        return from_bytes<Message, Value>(bytes, most); \
    }

HB_CODEC(ipc::Hello, pb::Hello, limits::kChannelBytes)
HB_CODEC(BgpState, pb::BgpState, limits::kChannelBytes)
HB_CODEC(ipc::CommToMembership, pb::CommToMembership, limits::kChannelBytes)
HB_CODEC(ipc::MembershipToComm, pb::MembershipToComm, limits::kChannelBytes)
HB_CODEC(ipc::CommToResource, pb::CommToResource, limits::kChannelBytes)
HB_CODEC(ipc::ResourceToComm, pb::ResourceToComm, limits::kChannelBytes)
HB_CODEC(ipc::ResourceToConnections, pb::ResourceToConnections, limits::kChannelBytes)
HB_CODEC(ipc::ConnectionsToResource, pb::ConnectionsToResource, limits::kChannelBytes)
HB_CODEC(ipc::MembershipToResource, pb::MembershipToResource, limits::kChannelBytes)
HB_CODEC(ipc::ResourceToMembership, pb::ResourceToMembership, limits::kChannelBytes)
HB_CODEC(ipc::MembershipToIpfail, pb::MembershipToIpfail, limits::kChannelBytes)
HB_CODEC(ipc::IpfailToMembership, pb::IpfailToMembership, limits::kChannelBytes)
HB_CODEC(ipc::ResourceToFence, pb::ResourceToFence, limits::kChannelBytes)
HB_CODEC(ipc::FenceToResource, pb::FenceToResource, limits::kChannelBytes)
HB_CODEC(ipc::HealthToResource, pb::HealthToResource, limits::kChannelBytes)
HB_CODEC(ipc::ResourceToHealth, pb::ResourceToHealth, limits::kChannelBytes)
HB_CODEC(ipc::HealthToChecker, pb::HealthToChecker, limits::kChannelBytes)
HB_CODEC(ipc::CheckerToHealth, pb::CheckerToHealth, limits::kChannelBytes)
HB_CODEC(ipc::HealthToMembership, pb::HealthToMembership, limits::kChannelBytes)
HB_CODEC(ipc::ToolToMembership, pb::ToolToMembership, limits::kChannelBytes)
HB_CODEC(ipc::MembershipToTool, pb::MembershipToTool, limits::kChannelBytes)
HB_CODEC(ipc::MasterToDaemon, pb::MasterToDaemon, limits::kChannelBytes)
HB_CODEC(ipc::DaemonToMaster, pb::DaemonToMaster, limits::kChannelBytes)
HB_CODEC(ipc::Setup, pb::Setup, limits::kSetupBytes)
HB_CODEC(OutageRecord, pb::OutageRecord, limits::kChannelBytes)
HB_CODEC(Orders, pb::Orders, limits::kChannelBytes)
HB_CODEC(FrameBody, pb::FrameBody, limits::kBodyBytes)
HB_CODEC(ViewTopic, pb::ViewTopic, limits::kBodyBytes)
HB_CODEC(Report, pb::Report, limits::kBodyBytes)
HB_CODEC(Table, pb::Table, limits::kBodyBytes)
HB_CODEC(PingReport, pb::PingReport, limits::kBodyBytes)
HB_CODEC(FilesTopic, pb::FilesTopic, limits::kBodyBytes)
HB_CODEC(ChecksTopic, pb::ChecksTopic, limits::kBodyBytes)
HB_CODEC(WitnessFrame, pb::WitnessFrame, limits::kBodyBytes)
HB_CODEC(Tree, pb::Tree, limits::kLetterBytes)
HB_CODEC(TreeRecord, pb::TreeRecord, limits::kLetterBytes)
HB_CODEC(TreeLetter, pb::TreeLetter, limits::kLetterBytes)
HB_CODEC(TreeChange, pb::TreeChange, 2 * limits::kLetterBytes)
HB_CODEC(TreeResult, pb::TreeResult, 2 * limits::kLetterBytes)

}  // namespace hb::proto
