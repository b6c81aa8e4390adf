// The README's pair needs hosts with systemd and the package, which the lab does not have. So a
// script on the hosts of the package tests measures it.
#include <filesystem>

#include "tests/ha-lab/bench_table.hpp"
#include "tests/ha-lab/lab/paths.hpp"

namespace hb::lab {

void measure_web_pair(BenchTable& table) {
    if (!table.wanted("web pair")) return;
    const std::string packages = table.packages().empty() ? build_path("debs") : table.packages();
    if (!std::filesystem::is_directory(packages))
        throw LabError(fmt::format(
            "the web pair needs packages, and {} does not exist. Make them with tools/package, and "
            "name their directory with --packages",
            packages));
    Argv command = {"env", "PYTHONPATH=" + source_path("tests"), "/usr/bin/python3", "-m"};
    command.insert(command.end(), {"stories.web.web_bench", build_path("roots"), packages, "--json",
                                   "--runs", std::to_string(table.runs())});
    if (table.with_pacemaker()) command.emplace_back("--pacemaker");
    table.keep_web_pair(nlohmann::json::parse(run_command(command).out));
}

}  // namespace hb::lab
