#include "daemons/agents/hb-postgresql/node_files.hpp"

#include <array>

#include "daemons/agents/hb-postgresql/configuration.hpp"
#include "daemons/agents/hb-postgresql/failure.hpp"

namespace hb::postgresql {
namespace {

namespace fs = std::filesystem;

// A rejoin of release 0.2.0 may have saved these, each beside the others.
constexpr std::array kNodeSettings{"postgresql.conf", "postgresql.auto.conf", "pg_hba.conf",
                                   "pg_ident.conf"};

Path saved_setting(const Instance& instance, const char* name) {
    return instance.own / fmt::format("saved-{}", name);
}

Path saved_tree(const Instance& instance) {
    return instance.own / "saved-files";
}

// Returns the empty path unless the file lies below the data directory.
Path within_data(const Instance& instance, const Path& file) {
    auto inner = (file / "").lexically_normal().parent_path().lexically_relative(instance.data);
    return inner.empty() || inner == "." || *inner.begin() == ".." ? Path() : inner;
}

Path log_directory(const Instance& instance) {
    return instance.data / value_of(admin_settings(instance), "log_directory", "log");
}

// It follows no link.
std::vector<Path> files_below(const Path& top) {
    if (!fs::is_directory(fs::symlink_status(top)))
        return is_present(top) ? std::vector{top} : std::vector<Path>();
    std::vector<Path> files;
    for (const auto& entry : fs::recursive_directory_iterator(top))
        if (entry.is_symlink() || entry.is_regular_file()) files.push_back(entry.path());
    return files;
}

void put_twin(const Path& file, const Path& twin) {
    fs::create_directories(twin.parent_path());
    duplicate(file, twin, Twin::kMayLink);
}

}  // namespace

void save_node_files(const Instance& instance, bool with_settings) {
    forget_node_files(instance);
    const auto admin = admin_settings(instance);
    auto places = tls_files(instance, admin);
    places.push_back(log_directory(instance));
    for (const auto& file : configuration_files(instance))
        if (file.filename() == kHostFile ||
            (with_settings && !std::ranges::contains(kNodeSettings, within_data(instance, file))))
            places.push_back(file);
    for (const auto& place : places)
        for (const auto& file :
             within_data(instance, place).empty() ? std::vector<Path>() : files_below(place))
            put_twin(file, saved_tree(instance) / within_data(instance, file));
    for (const auto* name : kNodeSettings)
        if (const auto text = read_text(instance.data / name); text && with_settings)
            write_text(saved_setting(instance, name), *text);
}

void unlink_node_files(const Instance& instance) {
    for (const auto& file : files_below(saved_tree(instance)))
        ::unlink((instance.data / file.lexically_relative(saved_tree(instance))).c_str());
}

void restore_node_files(const Instance& instance) {
    for (const auto* name : kNodeSettings)
        if (const auto text = read_text(saved_setting(instance, name)))
            write_text(instance.data / name, *text);
    auto of_others = files_below(
        within_data(instance, log_directory(instance)).empty() ? Path() : log_directory(instance));
    for (const auto& file : configuration_files(instance))
        if (file.filename() == kHostFile && !within_data(instance, file).empty())
            of_others.push_back(file);
    for (const auto& file : of_others)
        ::unlink(file.c_str());
    for (const auto& file : files_below(saved_tree(instance)))
        put_twin(file, instance.data / file.lexically_relative(saved_tree(instance)));
}

void forget_node_files(const Instance& instance) {
    for (const auto* name : kNodeSettings)
        remove_file(saved_setting(instance, name));
    fs::remove_all(saved_tree(instance));
}

}  // namespace hb::postgresql
