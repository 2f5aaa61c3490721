#pragma once
// Takes the credentials out of recorded requests as soon as they are read, so they are hidden even
// if they look harmless. entered_values.hpp hides everything else.

#include "programs/deployment/config/deployment.hpp"

namespace lockstep::deployment {

/// Replaces the values that are among `secrets` with {hidden:NAME}.
void hide_known_secrets(RecordedRequests& requests, const Variables& secrets);

/// The cookies, passwords and tokens that are not links. Their names begin with HAR_.
Variables secrets_of_visit(const RecordedRequests& requests);

/// The names in all {hidden:NAME} of the requests.
Words hidden_names_in(const RecordedRequests& requests);

bool looks_random(std::string_view value);
/// "HAR_API_KEY" for "api-key".
std::string variable_name_for(const std::string& field);
/// The texts that may have placeholders.
std::vector<std::string*> texts_of(RecordedRequest& request);

}  // namespace lockstep::deployment
