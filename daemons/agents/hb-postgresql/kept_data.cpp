#include "daemons/agents/hb-postgresql/kept_data.hpp"

#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>

#include "common/base/text.hpp"
#include "daemons/agents/hb-postgresql/failure.hpp"

namespace hb::postgresql {
namespace {

constexpr std::string_view kWalPrefix = "ha-suite-";

// A relative link of a kept copy was made in the data directory.
std::optional<Path> linked_wal(const Instance& instance, const Path& copy) {
    const auto link = copy / "pg_wal";
    if (!std::filesystem::is_symlink(link)) return std::nullopt;
    return std::filesystem::weakly_canonical(instance.data / std::filesystem::read_symlink(link));
}

bool is_made_by_driver(const Path& wal) {
    const std::string name = wal.filename();
    return name.starts_with(kWalPrefix) && whole_number<unsigned>(name.substr(kWalPrefix.size()));
}

// The admin's directory may be a mount point, and holds the WAL of newer copies too.
void remove_wal(const Path& wal) {
    for (const auto& name : names_in(wal))
        if (!is_made_by_driver(name) && name != "lost+found")
            std::filesystem::remove_all(wal / name);
    if (is_made_by_driver(wal)) ::rmdir(wal.c_str());
}

Path outer_spare(const Instance& instance) {
    return std::filesystem::weakly_canonical(instance.data).string() + ".ha-suite";
}

void move_entries(const Path& from, const std::vector<std::string>& names, const Path& to) {
    for (const auto& name : names)
        if (::rename((from / name).c_str(), (to / name).c_str()) != 0)
            fail_with_errno("move", fmt::format("{} to {}", (from / name).string(), to.string()));
    sync_directory(to);
    sync_directory(from);
}

void move_aside(const Instance& instance, const Path& kept) {
    make_directory(kept);
    move_entries(instance.data, instance.data_entries(), kept);
    fmt::print("the old data is kept in {}\n", kept.string());
}

void record_stage(const Instance& instance, const std::string& stage, Settings details = {}) {
    details["stage"] = stage;
    details.emplace("base", identity_of(instance.data / "base"));
    details["own"] = identity_of(instance.own);
    write_text(instance.rejoin_marker(), settings_text(details));
}

std::string lineage_of_data(const Instance& instance) {
    const auto control = instance.control();
    return control ? std::to_string(control->lineage)
                   : value_of(read_record(instance.rejoin_marker()), "lineage", "unknown");
}

// A clone that has had a life of its own is no older copy, so `discard` must not find it.
std::string name_for_keeping(const Instance& instance, std::uint64_t new_lineage, Keeping keeping) {
    const auto lineage = lineage_of_data(instance);
    if (keeping == Keeping::kUntilDeleted) return "kept-newer";
    const bool is_clone =
        lineage == std::to_string(new_lineage) && is_present(instance.outside_marker()) &&
        std::ranges::none_of(names_in(instance.data / "pg_wal"),
                             [](const std::string& name) { return name.ends_with(".history"); });
    return (is_clone ? "kept-clone-" : "kept-") + lineage;
}

}  // namespace

Path spare_directory(const Instance& instance) {
    auto outer = outer_spare(instance);
    if (on_one_mount(outer.parent_path(), instance.data) &&
        (::mkdir(outer.c_str(), 0700) == 0 || errno == EEXIST)) {
        sync_directory(outer.parent_path());
        return outer;
    }
    make_directory(instance.data / kInnerSpare);
    return instance.data / kInnerSpare;
}

std::optional<Path> new_wal_directory(const Instance& instance) {
    // The record outlasts a swap that is killed while the data directory has no link.
    const auto record = instance.own / "wal-directory";
    if (const auto wal = linked_wal(instance, instance.data))
        write_text(record,
                   settings_text({{"path", is_made_by_driver(*wal) ? wal->parent_path() : *wal}}));
    else if (is_present(instance.data / "pg_wal"))
        remove_file(record);
    const Path chosen = value_of(read_record(record), "path");
    if (chosen.empty()) return std::nullopt;
    for (int number = 1;; ++number)
        if (auto wal = chosen / fmt::format("{}{}", kWalPrefix, number); !is_present(wal))
            return wal;
}

void remove_copy(const Instance& instance, const Path& copy) {
    if (const auto wal = linked_wal(instance, copy);
        wal && wal != linked_wal(instance, instance.data))
        remove_wal(*wal);
    std::filesystem::remove_all(copy);
}

void mark_broken(const Instance& instance) {
    record_stage(instance, "rewinding", {{"lineage", lineage_of_data(instance)}});
}

void clear_killed_swap(const Instance& instance) {
    const auto marker = instance.current(instance.rejoin_marker());
    const auto stage = value_of(marker, "stage");
    if (stage == "moving out") {
        move_aside(instance, value_of(marker, "kept"));
    } else if (stage == "moving in" && lineage_of_data(instance) == value_of(marker, "lineage")) {
        if (const auto wal = linked_wal(instance, instance.data); wal && is_made_by_driver(*wal))
            remove_wal(*wal);
        for (const auto& name : instance.data_entries())
            std::filesystem::remove_all(instance.data / name);
    } else {
        return;
    }
    // Data that an admin puts here from now on is not taken for the remains of a copy.
    record_stage(instance, "cleared");
}

void swap_in(const Instance& instance, const Path& copy, std::uint64_t lineage, Keeping keeping) {
    if (!instance.data_entries().empty()) {
        Path kept;
        for (int number = 1; kept.empty() || is_present(kept); ++number)
            kept = copy.parent_path() /
                   fmt::format("{}-{}", name_for_keeping(instance, lineage, keeping), number);
        record_stage(instance, "moving out", {{"kept", kept}});
        move_aside(instance, kept);
    }
    record_stage(instance, "moving in",
                 {{"lineage", std::to_string(lineage)}, {"base", identity_of(copy / "base")}});
    std::filesystem::permissions(instance.data, std::filesystem::status(copy).permissions());
    std::filesystem::remove_all(copy / "lost+found");
    move_entries(copy, names_in(copy), instance.data);
    std::filesystem::remove(copy);
}

void delete_data(const Instance& instance) {
    mark_broken(instance);
    if (const auto wal = linked_wal(instance, instance.data)) remove_wal(*wal);
    for (const auto& name : instance.data_entries())
        std::filesystem::remove_all(instance.data / name);
}

void discard_kept_data(const Instance& instance) {
    if (instance.data_state() != Data::kGood)
        fail("the current database in {} is incomplete, so the backup might still be needed",
             instance.data.string());
    const auto own_lineage = fmt::format("kept-{}-", lineage_of_data(instance));
    for (const auto& spare : {outer_spare(instance), instance.data / kInnerSpare})
        for (const auto& name : names_in(spare))
            if (name.starts_with(own_lineage) || name == "new") remove_copy(instance, spare / name);
    ::rmdir((instance.data / kInnerSpare).c_str());
}

}  // namespace hb::postgresql
