#include "harness/campaign/shard.hpp"

#include <fmt/core.h>

#include <charconv>
#include <string_view>

namespace lockstep {
namespace {

std::optional<std::uint64_t> number(std::string_view text) {
  std::uint64_t value = 0;
  const char* end = text.data() + text.size();
  const auto read = std::from_chars(text.data(), end, value);
  if (text.empty() || read.ec != std::errc() || read.ptr != end) return std::nullopt;
  return value;
}

std::optional<std::uint64_t> number_in(const Environment& environment, const char* name) {
  if (name == nullptr || !environment) return std::nullopt;
  const std::optional<std::string> text = environment(name);
  return text ? number(*text) : std::nullopt;
}

using Chosen = tl::expected<Shard, std::string>;

tl::unexpected<std::string> refuse(std::string why) {
  return tl::unexpected<std::string>(std::move(why));
}

/// The environment variables in which an engine numbers its processes. Sources: the manuals of
/// sbatch and srun, bsub, qsub, mpirun, the Kubernetes page on indexed Jobs, AWS Batch's on array
/// jobs, and the pages on parallel jobs of GitLab, CircleCI, Buildkite and Azure Pipelines.
struct Engine;

/// Returns nothing if the engine did not shard this process. `count` is the N of `--shard '*/N'`,
/// or 0 without the flag.
using Reader = std::optional<Chosen> (*)(const Engine& engine, const Environment& environment,
                                         std::uint64_t index, std::uint64_t count);

struct Engine {
  Reader read;
  const char* index;
  const char* count = nullptr;  // nullptr if the engine has no such variable
  std::uint64_t from = 0;       // the lowest index that the engine allows
  const char* first = nullptr;  // these three describe a range that the user chose
  const char* last = nullptr;
  const char* step = nullptr;
};

Chosen shard_at(const Engine& engine, std::uint64_t index, std::uint64_t count) {
  if (count == 0) {
    return refuse(
        fmt::format("{} is set, but the number of shards is unknown: pass --shard '*/N' for N "
                    "shards, or --shard 1/1 to run all seeds",
                    engine.index));
  }
  if (index < engine.from || index - engine.from >= count) {
    return refuse(
        fmt::format("{}={} is outside the {} indices that start at {}: pass --shard I/N to run "
                    "shard I of N",
                    engine.index, index, count, engine.from));
  }
  return Shard{index - engine.from, count, engine.index};
}

/// For engines that always number their processes consecutively from `from`.
std::optional<Chosen> read_consecutive(const Engine& engine, const Environment& environment,
                                       std::uint64_t index, std::uint64_t count) {
  if (count == 0) count = number_in(environment, engine.count).value_or(0);
  // Slurm sets a rank, and LSF an index of 0, for jobs that are no arrays at all.
  if (count == 0 && engine.count != nullptr) return std::nullopt;
  return shard_at(engine, index, count);
}

/// PBS does not report the range of the array. Treating index 0 as the last shard covers every
/// shard exactly once for both 1-N and 0-(N-1), and a resubmitted task keeps its shard.
std::optional<Chosen> read_pbs(const Engine& engine, const Environment& /*environment*/,
                               std::uint64_t index, std::uint64_t count) {
  return shard_at(engine, index == 0 ? count : index, count);
}

/// The indices of one submission to Slurm or Grid Engine.
struct Range {
  std::uint64_t first = 0;
  std::uint64_t last = 0;
  std::uint64_t step = 1;
  std::uint64_t tasks = 0;  // 0 if unknown

  bool is_regular_around(std::uint64_t index) const {
    return step > 0 && first <= index && index <= last && (index - first) % step == 0 &&
           (last - first) / step + 1 == tasks;
  }
};

Range range_of(const Engine& engine, const Environment& environment, std::uint64_t count) {
  Range range;
  range.first = number_in(environment, engine.first).value_or(engine.from);
  range.step = number_in(environment, engine.step).value_or(1);
  const auto last = number_in(environment, engine.last);
  if (last && *last >= range.first && range.step > 0) {
    count = (*last - range.first) / range.step + 1;
  }
  range.tasks = number_in(environment, engine.count).value_or(count);
  range.last = last.value_or(range.first + ((range.tasks - 1) * range.step));
  return range;
}

/// Slurm and Grid Engine describe only the current submission, which may repeat a few tasks of an
/// earlier array. Such tasks must not divide all seeds among themselves.
std::optional<Chosen> read_range(const Engine& engine, const Environment& environment,
                                 std::uint64_t index, std::uint64_t count) {
  const Range range = range_of(engine, environment, count);
  if (range.tasks == 0) return shard_at(engine, index, count);
  const bool looks_complete = range.tasks > 1 && (range.first <= 1 || range.step > 1);
  if (range.is_regular_around(index) && (count == 0 ? looks_complete : count == range.tasks)) {
    return Shard{(index - range.first) / range.step, range.tasks, engine.index};
  }
  if (count == 0) {
    return refuse(fmt::format(
        "{}={} may be a resubmitted task of a larger array: pass --shard I/N to run shard I of N, "
        "or --shard 1/1 to run all seeds",
        engine.index, index));
  }
  Engine original = engine;
  if (range.last == count && range.first > 0) original.from = 1;
  const bool start_is_known = original.from == 1 || range.first == 0;
  if (start_is_known || index >= count) return shard_at(original, index, count);
  return refuse(fmt::format(
      "{0}={1} is from a partial array, so its shard is ambiguous: pass --shard {1}/{3} "
      "if the whole array starts at 1, or --shard {2}/{3} if it starts at 0",
      engine.index, index, index + 1, count));
}

/// GitLab also numbers the jobs of `parallel:matrix`, which usually test different things. Only the
/// name distinguishes them: "sweep 2/4" for `parallel: 4`, and "sweep: [redlock]" for a matrix.
std::optional<Chosen> read_gitlab(const Engine& engine, const Environment& environment,
                                  std::uint64_t index, std::uint64_t count) {
  const std::uint64_t jobs = number_in(environment, engine.count).value_or(0);
  const std::string name = environment("CI_JOB_NAME").value_or("");
  if (count > 0 || jobs <= 1 || name.ends_with(fmt::format(" {}/{}", index, jobs))) {
    return read_consecutive(engine, environment, index, count);
  }
  return std::nullopt;
}

/// Azure Pipelines numbers the jobs of a matrix too.
std::optional<Chosen> read_azure(const Engine& engine, const Environment& environment,
                                 std::uint64_t index, std::uint64_t count) {
  const bool matrix = environment("SYSTEM_PARALLELEXECUTIONTYPE") == "MultiConfiguration";
  if (matrix && count == 0) return std::nullopt;
  return read_consecutive(engine, environment, index, count);
}

// The order matters if two are set: a rank within a job of an array is refused below.
constexpr Engine arrays[] = {
    {read_range, "SLURM_ARRAY_TASK_ID", "SLURM_ARRAY_TASK_COUNT", 0, "SLURM_ARRAY_TASK_MIN",
     "SLURM_ARRAY_TASK_MAX", "SLURM_ARRAY_TASK_STEP"},
    {read_consecutive, "JOB_COMPLETION_INDEX"},
    {read_consecutive, "AWS_BATCH_JOB_ARRAY_INDEX", "AWS_BATCH_JOB_ARRAY_SIZE"},
    {read_range, "SGE_TASK_ID", nullptr, 1, "SGE_TASK_FIRST", "SGE_TASK_LAST", "SGE_TASK_STEPSIZE"},
    {read_consecutive, "LSB_JOBINDEX", "LSB_JOBINDEX_END", 1},
    {read_pbs, "PBS_ARRAY_INDEX", nullptr, 1},
};
constexpr Engine ranks[] = {
    {read_consecutive, "OMPI_COMM_WORLD_RANK", "OMPI_COMM_WORLD_SIZE"},
    {read_consecutive, "MV2_COMM_WORLD_RANK", "MV2_COMM_WORLD_SIZE"},
    {read_consecutive, "PMI_RANK", "PMI_SIZE"},
    {read_consecutive, "SLURM_PROCID", "SLURM_STEP_NUM_TASKS"},
    {read_gitlab, "CI_NODE_INDEX", "CI_NODE_TOTAL", 1},
    {read_consecutive, "CIRCLE_NODE_INDEX", "CIRCLE_NODE_TOTAL"},
    {read_consecutive, "BUILDKITE_PARALLEL_JOB", "BUILDKITE_PARALLEL_JOB_COUNT"},
    {read_azure, "SYSTEM_JOBPOSITIONINPHASE", "SYSTEM_TOTALJOBSINPHASE", 1},
};

Chosen from_environment(const Environment& environment, std::uint64_t count) {
  std::optional<Shard> found;
  for (const auto& engines : {std::pair(std::begin(arrays), std::end(arrays)),
                              std::pair(std::begin(ranks), std::end(ranks))}) {
    for (const Engine* engine = engines.first; engine != engines.second; ++engine) {
      const auto index = number_in(environment, engine->index);
      if (!index) continue;
      const std::optional<Chosen> said = engine->read(*engine, environment, *index, count);
      if (!said) continue;
      if (!*said) return *said;
      if (found && found->count > 1 && (*said)->count > 1) {
        return refuse(fmt::format("{} and {} both set a shard index: pass --shard I/N",
                                  found->source, (*said)->source));
      }
      if (!found || (*said)->count > 1) found = **said;
      break;
    }
  }
  if (found && (found->count > 1 || count > 0)) return *found;
  if (count > 0) return refuse("no environment variable sets the shard index: pass --shard I/N");
  return Shard{};
}

}  // namespace

tl::expected<Shard, std::string> choose_shard(const std::string& flag,
                                              const Environment& environment) {
  if (flag.empty()) return from_environment(environment, 0);
  const std::size_t slash = flag.find('/');
  const std::string_view text = flag;
  const auto count = slash == std::string::npos ? std::nullopt : number(text.substr(slash + 1));
  if (!count || *count == 0)
    return refuse("a shard must have the form I/N, such as 2/4 for the second of four");
  if (text.substr(0, slash) == "*") return from_environment(environment, *count);
  const auto place = number(text.substr(0, slash));
  if (!place || *place == 0 || *place > *count) {
    return refuse(fmt::format("the shard must be between 1/{0} and {0}/{0}", *count));
  }
  return Shard{*place - 1, *count, "--shard"};
}

std::string to_text(const Shard& shard) {
  return fmt::format("{}-of-{}", shard.index + 1, shard.count);
}

std::string with_shard(std::string path, const Shard& shard) {
  const std::string_view mark = "{shard}";
  if (const auto at = path.find(mark); at != std::string::npos) {
    path.replace(at, mark.size(), to_text(shard));
  }
  return path;
}

std::uint64_t runs_of(const Shard& shard, std::uint64_t runs) {
  return runs <= shard.index ? 0 : (runs - shard.index - 1) / shard.count + 1;
}

}  // namespace lockstep
