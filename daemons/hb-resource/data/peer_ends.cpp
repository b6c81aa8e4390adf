#include "daemons/hb-resource/data/peer_ends.hpp"

namespace hb::resource {

void PeerEnds::learn(const DataFacts& facts) {
    std::erase_if(said_, [&](const auto& entry) { return facts.peer(entry.first) == nullptr; });
    // A node finds its addresses together with the first status of its copy.
    for (const DataPeer& peer : facts.peers)
        if (peer.report != nullptr && peer.report->role != DataRole::kUnknown)
            said_[peer.node] = peer.report->ends;
}

Admission PeerEnds::admission(const DataFacts& facts) const {
    Admission admission{.sources = {}, .is_complete = facts.record().exists()};
    for (const DataPeer& peer : facts.peers) {
        const auto ends = said_.find(peer.node);
        if (ends == said_.end() || ends->second.hosts.empty())
            admission.is_complete = false;
        else
            admission.sources.insert(ends->second.sources.begin(), ends->second.sources.end());
    }
    return admission;
}

std::vector<std::string> PeerEnds::hosts() const {
    std::vector<std::string> all;
    for (const auto& [node, ends] : said_)
        all.append_range(ends.hosts);
    return all;
}

}  // namespace hb::resource
