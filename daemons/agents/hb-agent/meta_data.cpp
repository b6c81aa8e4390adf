#include "daemons/agents/hb-agent/meta_data.hpp"

#include <fmt/format.h>

#include "common/base/markup.hpp"
#include "common/base/version.hpp"
#include "common/base/words.hpp"

namespace hb::config {
HB_VALUES(ParameterKind, kString, kInteger)
}

namespace hb::agent {
namespace {

const char* kind_name(config::ParameterKind kind) {
    using enum config::ParameterKind;
    return word_of(kind, {{kString, "string"}, {kBoolean, "boolean"}, {kInteger, "integer"}});
}

std::string parameter_xml(const config::AgentParameter& p) {
    const std::string standard =
        p.required ? std::string() : fmt::format(" default=\"{}\"", as_markup(p.standard));
    return fmt::format(
        "    <parameter name=\"{}\" unique=\"0\" required=\"{}\">\n"
        "      <longdesc lang=\"en\">{}</longdesc>\n"
        "      <shortdesc lang=\"en\">{}</shortdesc>\n"
        "      <content type=\"{}\"{}/>\n"
        "    </parameter>\n",
        p.name, p.required ? 1 : 0, as_markup(p.text), as_markup(p.brief), kind_name(p.kind),
        standard);
}

}  // namespace

std::string meta_data(const config::BuiltInAgent& agent) {
    std::string parameters;
    for (const config::AgentParameter& parameter : agent.parameters)
        parameters += parameter_xml(parameter);
    return fmt::format(
        "<?xml version=\"1.0\"?>\n"
        "<!DOCTYPE resource-agent SYSTEM \"ra-api-1.dtd\">\n"
        "<resource-agent name=\"{}\" version=\"{}\">\n"
        "  <version>1.1</version>\n"
        "  <longdesc lang=\"en\">{}</longdesc>\n"
        "  <shortdesc lang=\"en\">{}</shortdesc>\n"
        "  <parameters>\n{}  </parameters>\n"
        "  <actions>\n"
        "    <action name=\"start\" timeout=\"{}s\"/>\n"
        "    <action name=\"stop\" timeout=\"{}s\"/>\n"
        "    <action name=\"monitor\" depth=\"0\" timeout=\"{}s\" interval=\"{}s\"/>\n"
        "    <action name=\"validate-all\" timeout=\"5s\"/>\n"
        "    <action name=\"meta-data\" timeout=\"5s\"/>\n"
        "  </actions>\n"
        "</resource-agent>\n",
        agent.type, kVersion, as_markup(agent.text), as_markup(agent.brief), parameters,
        agent.times.start, agent.times.stop, agent.times.monitor, agent.times.interval);
}

}  // namespace hb::agent
