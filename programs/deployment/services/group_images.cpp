#include "programs/deployment/services/group_images.hpp"

#include <fmt/format.h>

#include <filesystem>
#include <map>

#include "formats/text/shell_word.hpp"
#include "programs/deployment/config/compose/compose_merge.hpp"
#include "programs/deployment/services/service_kinds.hpp"
#include "programs/deployment/text.hpp"
#include "programs/workers/command.hpp"

namespace lockstep::deployment {
namespace {

namespace fs = std::filesystem;
using programs::Mount;

/// Runs the command of a Compose service with the host's programs, in its build context.
void move_to_host(const Fields& fields, NodeGroup& group) {
  if (!group.image) return;
  std::error_code absent;
  if (fs::is_directory(group.image->build_context, absent))
    group.directory = group.image->build_context;
  const Words entrypoint = group.image->entrypoint.value_or(Words());
  group.words.insert(group.words.begin(), entrypoint.begin(), entrypoint.end());
  if (group.command.empty() && !group.words.empty())
    group.command = shell_word(group.words.front());
  group.image.reset();
  if (group.command.empty() && !fields.has("command"))
    refuse(fields.place("image"), fmt::format("without its image, {} needs a command", group.name));
}

void load_group_image(const NodeGroup& group, GroupImage& image, const std::string& directory,
                      std::map<std::string, programs::Image>& loaded) {
  if (!loaded.contains(image.reference)) {
    // A name without a registry would pull a stranger's image in place of the team's own.
    const std::string host = image.reference.substr(0, image.reference.find('/'));
    const bool has_registry =
        host != image.reference &&
        (host == "localhost" || host.find_first_of(".:") != std::string::npos);
    const Result<programs::Image> found = programs::load_image(
        image.reference, directory, image.build_command.empty() || has_registry);
    if (!found) {
      const std::string other =
          group.kind != nullptr
              ? fmt::format(R"(to use the installed server, put {} = "{}" under [services])",
                            group.name, group.kind->names.front())
          : group.is_in_file ? ""
                             : "to leave it out, list it in `without`";
      refuse(group.place,
             fmt::format("the image {} of {} cannot be used: {}", image.reference, group.name,
                         found.error().text),
             image.build_command.empty() ? other : "build it: " + image.build_command);
    }
    loaded[image.reference] = *found;
  }
  image.loaded = loaded.at(image.reference);
  const Result<programs::ImageUser> account =
      programs::user_in(image.loaded, image.user.empty() ? image.loaded.user : image.user);
  if (!account) refuse(group.place, fmt::format("{}: {}", group.name, account.error().text));
  image.account = *account;
  image.working_directory =
      fs::path("/") / image.loaded.working_directory / image.working_directory;
  if (group.command.empty() && image.entrypoint.value_or(image.loaded.entrypoint).empty() &&
      (image.entrypoint || image.loaded.command.empty()))
    refuse(group.place, fmt::format("{} needs a command, because its image has none", group.name));
}

/// Another command in the same image, such as a worker, need not listen on the image's port.
void complete_from_image(NodeGroup& group, const programs::Image& image, bool is_service,
                         Words& omissions) {
  for (const ServiceKind& kind : service_kinds()) {
    const bool is_that_server = !kind.query.empty() && image.ports == std::vector{kind.port};
    if (is_service && is_that_server && group.kind == nullptr && !group.cluster) group.kind = &kind;
  }
  if (group.ready.port == 0 && image.ports.size() == 1 && group.command.empty() &&
      !group.runs_once) {
    group.ready.port = image.ports.front();
    if (is_service && group.kind == nullptr && !group.cluster) group.access.port = group.ready.port;
  }
  if (!group.ready.command.empty() && image.find("/bin/sh").empty()) {
    omissions.push_back(fmt::format(
        "The health check of {} is ignored, because its image has no /bin/sh.", group.name));
    group.ready.command.clear();
  }
}

class VolumePlanner {
 public:
  explicit VolumePlanner(Deployment& deployment) : omissions_(deployment.omissions) {
    for (const auto* groups : {&deployment.services, &deployment.programs}) {
      for (const NodeGroup& group : *groups) {
        if (!group.image) continue;
        for (const Mount& mount : group.image->mounts) users_[mount.source] += group.replicas;
      }
    }
  }

  void plan(const NodeGroup& group, GroupImage& image, bool is_service) {
    std::vector<Mount> wanted = std::exchange(image.mounts, {});
    for (const std::string& volume : image.loaded.volumes) {
      const std::string target = volume_in_long_syntax(volume, "/").at("target");
      if (std::ranges::count(wanted, target, &Mount::target) == 0)
        wanted.push_back({Mount::Kind::volume, "", target});
    }
    std::ranges::stable_sort(wanted, {}, &Mount::target);
    for (Mount mount : wanted) {
      if (mount.kind == Mount::Kind::bind && add_bind(group, image, mount, is_service)) continue;
      const std::string content = image.loaded.find(mount.target);
      std::error_code absent;
      const bool has_content = fs::is_directory(content, absent) && !fs::is_empty(content, absent);
      const bool is_shared = mount.kind == Mount::Kind::volume && !mount.source.empty() &&
                             users_[mount.source] > 1 && group.kind == nullptr;
      if (is_shared && !has_content) {
        image.mounts.push_back(
            {Mount::Kind::shared, fs::path(mount.source).filename(), mount.target});
      } else if (is_service) {
        image.mounts.push_back(
            {Mount::Kind::volume, fmt::format("volume-{}", image.mounts.size()), mount.target});
      } else if (has_content) {
        image.mounts.push_back(
            {Mount::Kind::bind, content, mount.target});  // A bind mount may cover it.
      }
      if (is_shared && has_content)
        omissions_.push_back(
            fmt::format("The volume {} is not shared by {}, because its image has files there.",
                        mount.source, group.name));
    }
    const bool keeps_data = std::ranges::count(image.mounts, Mount::Kind::volume, &Mount::kind) > 0;
    if (group.kind != nullptr && !group.kind->init.empty() && !keeps_data) {
      refuse(group.place, fmt::format("the image of {} does not say where its data is", group.name),
             R"(name that directory, such as volumes = ["/var/lib/data"])");
    }
  }

 private:
  /// Returns false if a volume takes its place.
  bool add_bind(const NodeGroup& group, GroupImage& image, const Mount& mount, bool is_service) {
    std::error_code absent;
    const fs::path source = fs::canonical(mount.source, absent);
    const auto overlaps = [&](const std::string& volume) {
      return (volume + "/").starts_with(mount.target + "/") ||
             mount.target.starts_with(volume + "/");
    };
    const bool is_directory = fs::is_directory(source, absent);
    if (is_service && group.kind != nullptr && is_directory &&
        std::ranges::any_of(image.loaded.volumes, overlaps)) {
      omissions_.push_back(fmt::format("{} starts with new data, and not with that in {}.",
                                       group.name, fs::path(mount.source).filename().string()));
      return false;
    }
    if (source.empty()) return false;  // Docker creates an empty directory.
    if (is_directory || fs::is_regular_file(source, absent)) {
      image.mounts.push_back({Mount::Kind::bind, source, mount.target});
    } else {
      omissions_.push_back(fmt::format("{} does not get {}, which is no file or directory.",
                                       group.name, mount.source));
    }
    return true;
  }

  Words& omissions_;
  std::map<std::string, std::int64_t> users_;  // the number of nodes that use each volume
};

}  // namespace

void read_image_keys(const Fields& fields, NodeGroup& group) {
  const toml::node* const image = fields.find("image");
  if (image != nullptr && image->value<bool>() == false && image->is_boolean()) {
    move_to_host(fields, group);
  } else if (image != nullptr) {
    if (!group.image) group.image.emplace();
    group.image->reference = fields.text("image");
    group.image->build_command.clear();
  }
  for (const char* key : {"entrypoint", "volumes"}) {
    if (fields.has(key) && !group.image)
      refuse(fields.place(key), fmt::format("{} needs an image", key));
  }
  if (!group.image) return;
  if (fields.has("entrypoint"))
    group.image->entrypoint = workers::split_command(fields.text("entrypoint"));
  for (const std::string& text : fields.texts("volumes")) {
    const nlohmann::json volume = volume_in_long_syntax(text, group.directory);
    const Mount mount{volume["type"] == "bind" ? Mount::Kind::bind : Mount::Kind::volume,
                      volume["source"], volume["target"]};
    std::erase_if(group.image->mounts,
                  [&](const Mount& old) { return old.target == mount.target; });
    group.image->mounts.push_back(mount);
  }
}

void load_images(Deployment& deployment) {
  std::map<std::string, programs::Image> loaded;
  VolumePlanner volumes(deployment);
  for (auto* groups : {&deployment.programs, &deployment.jobs, &deployment.services}) {
    for (NodeGroup& group : *groups) {
      if (!group.image) continue;
      const bool is_service = groups == &deployment.services;
      GroupImage& image = *group.image;
      load_group_image(group, image, deployment.directory, loaded);
      complete_from_image(group, image.loaded, is_service, deployment.omissions);
      volumes.plan(group, image, is_service);
    }
  }
}

std::string image_digests_of(const Deployment& deployment) {
  Words lines;
  for (const auto* groups : {&deployment.services, &deployment.programs, &deployment.jobs}) {
    for (const NodeGroup& group : *groups) {
      if (group.image) lines.push_back(group.name + "=" + group.image->loaded.digest);
    }
  }
  return fmt::format("{}", fmt::join(lines, "\n"));
}

}  // namespace lockstep::deployment
