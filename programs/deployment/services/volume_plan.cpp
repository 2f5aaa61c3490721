#include "programs/deployment/services/volume_plan.hpp"

#include <fmt/format.h>

#include <filesystem>

#include "core/sorting.hpp"
#include "programs/deployment/config/toml_fields.hpp"
#include "programs/deployment/services/launch.hpp"
#include "programs/deployment/text.hpp"
#include "programs/files/bind_copies.hpp"

namespace lockstep::deployment {
namespace {

namespace fs = std::filesystem;
using programs::Mount;

bool is_within(const std::string& path, const std::string& directory) {
  return (path + "/").starts_with(directory + "/");
}

bool paths_overlap(const std::string& one, const std::string& other) {
  return is_within(one, other) || is_within(other, one);
}

std::string container_path(const std::string& path) {
  return "/" + std::string(stripped((fs::path("/") / path).lexically_normal().native(), "/"));
}

/// Where a server's variables or options put its data; empty if they do not say.
std::string configured_data_directory(const NodeGroup& service) {
  const programs::Program server = main_program(service, service.name, "");
  Words words = server.environment;
  words.insert(words.end(), server.argv.begin(), server.argv.end());
  std::string directory;
  for (std::size_t i = 0; i < words.size(); ++i) {
    auto [name, value] = split_once(words[i], '=');
    if (!is_any_of(name, {"PGDATA", "-D", "--datadir", "--dir", "--dbpath"})) continue;
    if (name == words[i] && i + 1 < words.size()) value = words[i + 1];
    if (value.starts_with('/')) directory = container_path(value);
  }
  return directory;
}

Words data_directories_of(const NodeGroup& group, const GroupImage& image) {
  Words all;
  std::ranges::transform(image.loaded.volumes, std::back_inserter(all), container_path);
  const std::string own = group.kind != nullptr ? configured_data_directory(group) : "";
  const auto has_it = [&](const std::string& volume) { return is_within(own, volume); };
  const auto keeps_it = [&](const Mount& mount) {
    return mount.kind != Mount::Kind::bind && has_it(mount.target);
  };
  if (own.size() > 1 && std::ranges::none_of(all, has_it) &&
      std::ranges::none_of(image.mounts, keeps_it))
    all.push_back(own);
  return all;
}

class VolumePlanner {
 public:
  explicit VolumePlanner(Deployment& deployment) : deployment_(deployment) {
    for (auto* groups : {&deployment.services, &deployment.programs, &deployment.jobs}) {
      for (NodeGroup& group : *groups) {
        if (!group.image) continue;
        for (Mount& mount : group.image->mounts) {
          std::error_code error;
          const fs::path real = fs::weakly_canonical(mount.source, error);
          if (mount.kind == Mount::Kind::bind && !error) mount.source = real;
          if (!group.runs_once) uses_.emplace_back(&group, mount);
        }
      }
    }
  }

  std::vector<Mount> plan(const NodeGroup& group, const GroupImage& image, bool is_service,
                          std::int64_t replicas) {
    const Words data = data_directories_of(group, image);
    std::vector<Mount> wanted = image.mounts;
    for (const std::string& target : data) {
      if (std::ranges::count(wanted, target, &Mount::target) == 0)
        wanted.push_back({Mount::Kind::volume, "", target});
    }
    sort_stably_by(wanted, [](const Mount& mount) { return mount.target; });
    std::vector<Mount> planned;
    for (const Mount& mount : wanted) {
      const bool is_shared = must_share(group, mount, replicas);
      if (mount.kind == Mount::Kind::bind && !replaces_data(group, mount, data) &&
          add_bind(group, mount, is_shared, planned))
        continue;
      const std::string content = image.loaded.find(mount.target);
      std::error_code absent;
      const bool has_content = fs::is_directory(content, absent) && !fs::is_empty(content, absent);
      if (mount.kind == Mount::Kind::memory && group.kind == nullptr) {
        planned.push_back(mount);  // A data store needs its prepared data even in a tmpfs.
      } else if (is_shared && !has_content) {
        planned.push_back({Mount::Kind::shared, fs::path(mount.source).filename(), mount.target});
      } else if (is_service) {
        planned.push_back(
            {Mount::Kind::volume, fmt::format("volume-{}", planned.size()), mount.target});
      } else if (has_content) {
        planned.push_back(
            {Mount::Kind::bind, content, mount.target});  // A bind mount may cover it.
      } else {
        planned.push_back({Mount::Kind::empty, "", mount.target});
      }
      if (is_shared && has_content) note_private(group, mount, "its image has files there");
    }
    const bool keeps_data = std::ranges::count(planned, Mount::Kind::volume, &Mount::kind) > 0;
    if (group.kind != nullptr && !group.kind->init.empty() && !keeps_data) {
      refuse(group.place, fmt::format("the image of {} does not say where its data is", group.name),
             R"(name that directory, such as volumes = ["/var/lib/data"])");
    }
    return planned;
  }

 private:
  /// Whether one node can change files there that another node sees.
  bool must_share(const NodeGroup& group, const Mount& mount, std::int64_t replicas) const {
    if (group.kind != nullptr || mount.source.empty()) return false;
    const bool is_bind = mount.kind == Mount::Kind::bind;
    if (is_bind && group.runs_once) return false;
    return std::ranges::any_of(uses_, [&](const auto& use) {
      const auto& [user, other] = use;
      if (other.kind != mount.kind || (user == &group && replicas == 1)) return false;
      if (!is_bind) return other.source == mount.source;
      return user->kind == nullptr && paths_overlap(other.source, mount.source) &&
             !(mount.is_read_only && other.is_read_only);
    });
  }

  bool replaces_data(const NodeGroup& group, const Mount& mount, const Words& data) {
    std::error_code absent;
    const auto overlaps = [&](const std::string& one) { return paths_overlap(one, mount.target); };
    if (group.kind == nullptr || !fs::is_directory(mount.source, absent) ||
        std::ranges::none_of(data, overlaps))
      return false;
    deployment_.omissions.push_back(fmt::format("{} starts with new data, and not with that in {}.",
                                                group.name,
                                                fs::path(mount.source).filename().string()));
    return true;
  }

  /// Returns false if a volume takes its place.
  bool add_bind(const NodeGroup& group, Mount mount, bool is_shared, std::vector<Mount>& planned) {
    std::error_code absent;
    const fs::file_status source = fs::status(mount.source, absent);
    if (!fs::exists(source) && !is_shared) return false;  // Docker creates an empty directory.
    if (fs::is_other(source)) {
      add_once(deployment_.omissions,
               fmt::format("{} does not get {}, which is no file or directory.", group.name,
                           mount.source));
      return true;
    }
    const std::string obstacle = is_shared ? programs::obstacle_to_copying(mount.source) : "";
    if (!obstacle.empty()) note_private(group, mount, obstacle);
    if (is_shared && obstacle.empty()) mount.kind = Mount::Kind::shared_bind;
    planned.push_back(std::move(mount));
    return true;
  }

  void note_private(const NodeGroup& group, const Mount& mount, const std::string& reason) {
    if (!must_share(group, mount, group.replicas)) return;
    add_once(deployment_.warnings,
             fmt::format("the mount {} of {} is not shared with other nodes, because {}. If nodes "
                         "exchange files there, give those files a mount of their own",
                         mount.target, group.name, reason));
  }

  Deployment& deployment_;
  std::vector<std::pair<const NodeGroup*, Mount>> uses_;
};

}  // namespace

void plan_volumes(Deployment& deployment) {
  VolumePlanner planner(deployment);
  for (auto* groups : {&deployment.programs, &deployment.jobs, &deployment.services}) {
    for (NodeGroup& group : *groups) {
      if (!group.image) continue;
      GroupImage& image = *group.image;
      if (&group == deployment.clients())
        image.mounts_of_replicas = planner.plan(group, image, false, 2);
      image.mounts = planner.plan(group, image, groups == &deployment.services, group.replicas);
    }
  }
}

}  // namespace lockstep::deployment
