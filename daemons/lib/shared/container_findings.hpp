// What the agent of a container or a stack has found besides its status. It leaves that in a file
// for hb-resource, because the answer of an OCF agent is only a code and a sentence.
#pragma once

#include <filesystem>
#include <map>
#include <nlohmann/json.hpp>
#include <set>
#include <string>
#include <vector>

#include "common/base/version.hpp"
#include "common/runtime/state_file.hpp"

namespace hb {

struct FoundImage {
    std::string name;
    std::string architecture;
    std::string layers;  // unlike the id, they are the same in every engine
    bool is_pulled = false;
};
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(FoundImage, name, architecture, layers, is_pulled)

struct ContainerFindings {
    std::map<std::string, FoundImage> images;  // by service
    std::string containers;                    // that run these images; empty after a probe
    std::string unlike_files;                  // a running container that a start would replace
    std::set<unsigned> published_ports;        // TCP ports of the containers that run
    // Only a probe looks for the following.
    std::vector<std::string> missing_objects;  // "the network proxy"
    std::vector<std::string> missing_paths;
    std::vector<std::string> new_paths;  // they are missing too, but may well begin empty
    std::vector<unsigned> taken_ports;
};
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE_WITH_DEFAULT(ContainerFindings, images, containers, unlike_files,
                                                missing_objects, missing_paths, new_paths,
                                                taken_ports, published_ports)

[[nodiscard]] inline std::string policies_directory() {
    return std::string(kStateDir) + "/restart-policies";
}

// It has a file for each resource whose containers may have lost their restart policies.
[[nodiscard]] inline std::filesystem::path guarded_directory() {
    return policies_directory() + "/guarded";
}

[[nodiscard]] inline std::string container_findings_path(const std::string& instance) {
    return "/run/resource-agents/findings-" + instance;
}

[[nodiscard]] inline ContainerFindings read_container_findings(const std::string& instance) {
    const auto text = runtime::read_state_file(container_findings_path(instance));
    try {
        return nlohmann::json::parse(text.value_or("").value_or("")).get<ContainerFindings>();
    } catch (const nlohmann::json::exception&) {
        return {};
    }
}

}  // namespace hb
