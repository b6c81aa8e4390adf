#include "daemons/guards/hb-health/dns_verdict.hpp"

#include <ares.h>
#include <ares_dns.h>
#include <arpa/nameser.h>
#include <fmt/format.h>

#include <array>
#include <cstddef>

namespace hb::health {

namespace {

using Packet = std::span<const unsigned char>;

// Returns the place behind the name; beyond the packet if there is no name.
std::size_t behind_name(Packet packet, std::size_t at) {
    char* name = nullptr;
    long length = 0;
    if (at >= packet.size() ||
        ares_expand_name(&packet[at], packet.data(), static_cast<int>(packet.size()), &name,
                         &length) != ARES_SUCCESS)
        return packet.size() + 1;
    ares_free_string(name);
    return at + static_cast<std::size_t>(length);
}

// For a packet with one question and no answer. c-ares 1.18 has no parser for this section.
bool has_soa_in_authority(Packet packet) {
    std::size_t at = behind_name(packet, NS_HFIXEDSZ) + NS_QFIXEDSZ;
    for (unsigned left = DNS_HEADER_NSCOUNT(packet.data()); left > 0; --left) {
        at = behind_name(packet, at);
        if (at + NS_RRFIXEDSZ > packet.size()) return false;
        if (DNS_RR_TYPE(&packet[at]) == ns_t_soa) return true;
        at += NS_RRFIXEDSZ + std::size_t{DNS_RR_LEN(&packet[at])};
    }
    return false;
}

}  // namespace

std::string dns_problem(Packet answer) {
    constexpr std::array<const char*, 6> kCodes = {"",
                                                   "the server cannot parse the query",
                                                   "the server reports a failure",
                                                   "the server does not know the name",
                                                   "the server does not support the query",
                                                   "the server refuses the query"};
    const unsigned char* const head = answer.data();
    if (answer.size() < NS_HFIXEDSZ || DNS_HEADER_QR(head) == 0)
        return "the reply is not valid DNS";
    if (const auto code = static_cast<std::size_t>(DNS_HEADER_RCODE(head)); code != ns_r_noerror)
        return code < kCodes.size() ? kCodes.at(code) : fmt::format("DNS error {}", code);
    // A name may exist without an IPv4 address. RFC 2308, 2.2, tells that from a referral.
    if (DNS_HEADER_ANCOUNT(head) > 0 || has_soa_in_authority(answer)) return {};
    if (DNS_HEADER_NSCOUNT(head) > 0) return "the server returns only a referral to other servers";
    if (DNS_HEADER_AA(head) != 0 || DNS_HEADER_RA(head) != 0) return {};
    return "the server has no zone for the name, and does not answer recursive queries";
}

}  // namespace hb::health
