#include "daemons/lib/skeleton/messages.hpp"

#include <utility>

#include "proto/codec.hpp"

namespace hb::skeleton {

namespace {

template <typename Messages>
Result<ipc::Message> decode_as(std::string_view bytes) {
    auto decoded = proto::decode<Messages>(bytes);
    if (!decoded) return std::unexpected(std::move(decoded.error()));
    return ipc::Message(std::move(*decoded));
}

}  // namespace

std::string encode(const ipc::Message& message) {
    return std::visit([](const auto& m) { return proto::encode(m); }, message);
}

Result<ipc::Message> decode(ipc::Program from, ipc::Program to, std::string_view bytes) {
    using enum ipc::Program;
    const auto is = [&](ipc::Program f, ipc::Program t) { return from == f && to == t; };
    if (is(kComm, kMembership)) return decode_as<ipc::CommToMembership>(bytes);
    if (is(kMembership, kComm)) return decode_as<ipc::MembershipToComm>(bytes);
    if (is(kComm, kResource)) return decode_as<ipc::CommToResource>(bytes);
    if (is(kResource, kComm)) return decode_as<ipc::ResourceToComm>(bytes);
    if (is(kMembership, kResource)) return decode_as<ipc::MembershipToResource>(bytes);
    if (is(kResource, kMembership)) return decode_as<ipc::ResourceToMembership>(bytes);
    if (is(kMembership, kIpfail)) return decode_as<ipc::MembershipToIpfail>(bytes);
    if (is(kIpfail, kMembership)) return decode_as<ipc::IpfailToMembership>(bytes);
    if (is(kResource, kFence)) return decode_as<ipc::ResourceToFence>(bytes);
    if (is(kFence, kResource)) return decode_as<ipc::FenceToResource>(bytes);
    if (is(kHealth, kResource)) return decode_as<ipc::HealthToResource>(bytes);
    if (is(kResource, kHealth)) return decode_as<ipc::ResourceToHealth>(bytes);
    if (is(kHealth, kMembership)) return decode_as<ipc::HealthToMembership>(bytes);
    return failure("these two daemons are not meant to exchange messages");
}

}  // namespace hb::skeleton
