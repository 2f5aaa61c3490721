#include "programs/deployment/recorded/recorded_request.hpp"

#include <map>

#include "core/without_ids.hpp"
#include "programs/deployment/load/web_text.hpp"
#include "programs/deployment/text.hpp"

namespace lockstep::deployment {

std::string shape_of_location(std::string_view url) {
  const std::string target = target_of_url(url);
  const Words segments = split_at(stripped(target.substr(0, target.find_first_of("?#")), "/"), '/');
  std::string shape = "/" + without_ids(segments.front());
  for (std::size_t i = 1; i < segments.size(); ++i) shape += "/*";
  return shape;
}

RecordedRequests renumbered(RecordedRequests requests, std::size_t first) {
  std::map<std::size_t, std::size_t> numbers{{0, 0}};
  for (RecordedRequest& request : requests) {
    numbers[request.number] = first;
    request.number = first++;
    std::erase_if(request.needs, [&](std::size_t need) { return !numbers.contains(need); });
    for (std::size_t& need : request.needs) need = numbers.at(need);
    for (ResponseLink& link : request.links)
      link.source = numbers.contains(link.source) ? numbers.at(link.source) : request.number;
  }
  return requests;
}

}  // namespace lockstep::deployment
