#include "programs/deployment/services/group_images.hpp"

#include <fmt/format.h>

#include <filesystem>
#include <map>

#include "formats/text/shell_word.hpp"
#include "formats/text/split_command.hpp"
#include "programs/deployment/config/compose/compose_merge.hpp"
#include "programs/deployment/config/compose/compose_service.hpp"
#include "programs/deployment/services/service_kinds.hpp"
#include "programs/deployment/services/volume_plan.hpp"
#include "programs/deployment/text.hpp"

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
    const bool is_that_server = !kind.images.empty() && image.ports == std::vector{kind.port};
    if (is_service && is_that_server && group.kind == nullptr && !group.cluster) {
      group.kind = &kind;
      group.ready = {};
    }
  }
  if (group.ready.port == 0 && image.ports.size() == 1 && group.command.empty() &&
      !group.runs_once) {
    group.ready.port = image.ports.front();
    if (is_service && group.kind == nullptr && !group.cluster) group.access.port = group.ready.port;
  }
  if (group.kind == nullptr && group.image && group.image->awaits_own_health_check) {
    group.ready.command = health_command(image.health_check);
    if (group.ready.command.empty())
      omissions.push_back(
          fmt::format("{} is awaited as healthy, but it has no health check.", group.name));
  }
  if (!group.ready.command.empty() && image.find("/bin/sh").empty()) {
    omissions.push_back(fmt::format(
        "The health check of {} is ignored, because its image has no /bin/sh.", group.name));
    group.ready.command.clear();
  }
}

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
  if (fields.has("entrypoint")) group.image->entrypoint = split_command(fields.text("entrypoint"));
  for (const std::string& text : fields.texts("volumes")) {
    const Mount mount = mount_of_volume(volume_in_long_syntax(text, group.directory));
    std::erase_if(group.image->mounts,
                  [&](const Mount& old) { return old.target == mount.target; });
    group.image->mounts.push_back(mount);
  }
}

void load_images(Deployment& deployment) {
  std::map<std::string, programs::Image> loaded;
  for (auto* groups : {&deployment.programs, &deployment.jobs, &deployment.services}) {
    for (NodeGroup& group : *groups) {
      if (!group.image) continue;
      const bool is_service = groups == &deployment.services;
      GroupImage& image = *group.image;
      load_group_image(group, image, deployment.directory, loaded);
      complete_from_image(group, image.loaded, is_service, deployment.omissions);
    }
  }
  plan_volumes(deployment);
}

std::map<std::string, std::string> image_digests_of(const Deployment& deployment) {
  std::map<std::string, std::string> digests;
  for (const auto* groups : {&deployment.services, &deployment.programs, &deployment.jobs}) {
    for (const NodeGroup& group : *groups) {
      if (group.image) digests[group.name] = group.image->loaded.digest;
    }
  }
  return digests;
}

}  // namespace lockstep::deployment
