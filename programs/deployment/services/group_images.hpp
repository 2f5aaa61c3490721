#pragma once
// Loads the images of a deployment's groups, and completes each group from its image.

#include "programs/deployment/config/toml_fields.hpp"

namespace lockstep::deployment {

/// The keys that read_image_keys reads.
inline const Words image_keys{"image", "entrypoint", "volumes"};

/// Applies those keys to a group, which may have an image from a Compose file. Throws BadValue.
void read_image_keys(const Fields& fields, NodeGroup& group);

/// Fetches the images, and decides what each volume becomes. Throws BadValue.
void load_images(Deployment& deployment);

/// "sha256:..." for each group that has an image.
std::map<std::string, std::string> image_digests_of(const Deployment& deployment);

}  // namespace lockstep::deployment
