#include "daemons/hb-resource/kinds/resource_kind.hpp"

#include "daemons/hb-resource/kinds/service.hpp"

namespace hb::resource {

std::shared_ptr<ResourceKind> make_resource(HostServices& host, const config::Resource& written) {
    for (const auto make : {make_routed, make_address, make_container, make_file_system,
                            make_replicated, make_route, make_send_arp, make_source})
        if (auto made = make(host, written)) return made;
    return std::make_shared<Service>(host, written);
}

}  // namespace hb::resource
