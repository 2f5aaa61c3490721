// HAR files: their entries, the links between them, and the text of the recorded requests.
#include "programs/deployment/recorded/entered_values.hpp"
#include "programs/deployment/recorded/har_file.hpp"
#include "programs/deployment/recorded/hidden_values.hpp"
#include "programs/deployment/recorded/linking.hpp"
#include "programs/workers/entered_mask.hpp"
#include "tests/fuzz/targets.hpp"
#include "tests/programs/deployment/saved_requests.hpp"

namespace lockstep::fuzz {

void har(std::string_view bytes) {
  const FileResult<deployment::Visit> visit =
      deployment::visit_in(std::string(bytes), "/absent", "", 8000);
  if (!visit) return ensure(!visit.error().text.empty(), "an error says what is wrong");
  RecordedRequests requests =
      deployment::renumbered(deployment::linked_requests(visit->exchanges), 2);
  deployment::hide_known_secrets(requests, deployment::secrets_of_visit(requests));
  for (RecordedRequest& request : requests) {
    request.recording = 1;
    request.name = deployment::endpoint_of(request);
    for (const ResponseLink& link : request.links)
      ensure(link.source < request.number, "a link leads to an earlier request");
  }
  const deployment::Variables values = deployment::entered_values_of(requests);
  const deployment::Deployment whole{
      .directory = "/",
      .loads = {{.source = deployment::RecordingSource{"visit.har"}}},
      .entered_values = values,
      .entered_mask = std::make_shared<workers::EnteredMask>(values, workers::WordSet())};
  whole.entered_mask->in_text(std::string(bytes));
  const SharedLoads read =
      deployment::loads_in(deployment::saved_text(deployment::sealed({requests}, whole)));
  ensure(read && read->requests.size() == requests.size(), "the requests can be read again");
}

}  // namespace lockstep::fuzz
