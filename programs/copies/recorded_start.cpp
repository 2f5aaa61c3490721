#include "programs/copies/recorded_start.hpp"

#include <algorithm>

#include "core/cancellation.hpp"
#include "programs/arch/syscalls.hpp"
#include "programs/copies/call_recorder.hpp"
#include "programs/copies/copy_store.hpp"
#include "programs/kernel/hardware_emulation.hpp"
#include "programs/kernel/kernel.hpp"
#include "programs/sandbox/exec.hpp"
#include "programs/sandbox/seccomp_filter.hpp"

namespace lockstep::programs {
namespace {

/// A checkpoint must save this much CPU time, and this share of the start so far. Real time only
/// decides which checkpoints exist, and they never change a run.
constexpr Duration least_gain = 40ms;
constexpr int least_gain_percent = 25;
constexpr int least_final_gain_percent = 8;

/// Frameworks do much of their start after their first connection. So checkpoints are considered
/// at each connection, and at doubling distances from the first, until the load begins.
constexpr Duration first_distance = 125ms;
constexpr Duration longest_distance_without_load = 1s;

class RecordedStart final : public Start {
 public:
  RecordedStart(const std::string& key, const std::string& node) : node_(node) {
    recording_->key = key;
    recording_->node = node;
    is_over_ = false;
  }

  ~RecordedStart() override {
    if (is_over_) return;
    if (recording_->checkpoints.empty()) store_.cancel_recording(recording_->key);
    publish(first_contact_ ? "" : "it has no connection to another node");
  }

  void attach(Kernel& kernel) override {
    Start::attach(kernel);
    calls_ = std::make_unique<CallRecorder>(kernel, *recording_);
  }

  bool reports_all_calls() const override { return true; }

  /// The filter cannot be removed, so the direct calls are also reported after the recording.
  bool on_call(const seccomp_notif& call) override {
    const bool is_for_kernel = is_intercepted(call.data, kernel_->is_container());
    if (!is_over_ && !recording_->turns.empty()) {
      if (is_for_kernel && !maps_library(call)) {
        calls_->add_intercepted_call(call);
      } else if (const std::string obstacle = calls_->add_direct_call(call); !obstacle.empty()) {
        publish(obstacle);
      }
    }
    if (is_for_kernel) return false;
    send_reply(kernel_->listener(), {call.id, 0, 0, SECCOMP_USER_NOTIF_FLAG_CONTINUE});
    // The Kernel cannot notice a thread that is stuck in a loop while it keeps receiving its calls.
    constexpr std::size_t most_in_a_turn = 100'000;
    constexpr std::size_t calls_per_check = 256;
    if (++direct_calls_ % calls_per_check == 0 &&
        (direct_calls_ > most_in_a_turn || CancellationScope::is_cancelled())) {
      start_over_without_recording("it makes too many syscalls in a row");
    }
    return true;
  }

  bool before_turn(Thread& thread, const Reply& reply) override {
    direct_calls_ = 0;
    if (is_over_) return true;
    if (const std::string why = CallRecorder::obstacle_to(thread, reply); !why.empty()) finish(why);
    if (is_over_) return true;
    calls_->begin_turn(thread, reply, {fingerprint(thread, reply), now(), {}});
    if (thread.number() == SYS_exit_group)
      time_of_ended_processes_ += user_time_of(thread.process->pid);
    is_as_after_turn_ = false;
    return true;
  }

  void after_turn() override {
    if (is_over_) return;
    calls_->end_turn();
    is_as_after_turn_ = true;
    for (const auto& thread : kernel_->threads()) {
      if (thread->exited) continue;
      if (thread->spin_loop) return publish("one of its threads spins");
      // Their handlers change more of the process than a recording shows.
      if (thread->number() == SYS_io_setup) return finish("it uses Linux AIO");
      if (thread->number() == SYS_sendfile) return finish("it calls sendfile");
    }
    if (!store_.make_room(0)) return publish(copies_exceed_memory);
    if (first_contact_ && now() >= *first_contact_ + distance_) add_timed_checkpoint();
  }

  std::size_t read(const Thread& thread, std::uint64_t from, void* to, std::size_t size) override {
    const std::size_t got = Start::read(thread, from, to, size);
    if (!is_over_ && thread.in_syscall)
      calls_->add_read(thread, from, size, {static_cast<const char*>(to), got});
    return got;
  }

  void write(const Thread& thread, std::uint64_t to, const void* from, std::size_t size) override {
    is_as_after_turn_ = false;
    Start::write(thread, to, from, size);
  }

  void on_host_file(const std::string& path) override {
    if (!is_over_) recording_->add_host_file(path);
  }

  void on_contact() override {
    if (is_over_) return;
    if (!first_contact_) first_contact_ = now();
    add_checkpoint(least_gain_percent);
  }

  void finish(std::string_view reason) override {
    if (!is_over_) add_checkpoint(least_final_gain_percent);
    publish(reason);
  }

 private:
  void add_timed_checkpoint() {
    if (!add_checkpoint(least_gain_percent)) return;
    distance_ *= 2;
    if (distance_ > longest_distance_without_load && !kernel_->shared_run().awaits_load)
      publish("");
  }

  /// Returns false if that is not possible at this moment.
  bool add_checkpoint(int least_percent) {
    Duration used = time_of_ended_processes_;
    for (const auto& process : kernel_->processes()) {
      if (!process->exited) used += user_time_of(process->pid);
    }
    auto& checkpoints = recording_->checkpoints;
    const Duration gain = checkpoints.empty() ? used : used - checkpoints.back().cpu_time;
    const bool pays = gain >= std::max(least_gain, used * least_percent / 100);
    if (!pays && !store_.keeps_every_checkpoint) return true;
    if (!is_as_after_turn_ || !can_save_processes(*kernel_)) return false;
    Result<std::vector<ProcessImage>> images = save_processes(*kernel_, recording_->arena);
    if (!images) {
      const Error& error = images.error();
      error.code == ErrorCode::invalid ? start_over_without_recording(error.text)
                                       : publish(error.text);
      return false;
    }
    NodeCheckpoint& added = checkpoints.emplace_back();
    added.turns = recording_->turns.size();
    added.at = recording_->turns.back().at;
    added.cpu_time = used;
    added.processes = std::move(*images);
    calls_->on_checkpoint();
    return true;
  }

  void publish(std::string_view obstacle) {
    if (std::exchange(is_over_, true)) return;
    calls_.reset();
    recording_->turns.emplace_back();  // A replay looks at the turn after the current one.
    if (!obstacle.empty() || recording_->checkpoints.empty())
      store_.note_obstacle(node_, std::string(obstacle.empty() ? "it starts quickly" : obstacle));
    if (!recording_->checkpoints.empty()) store_.add(recording_);
    recording_.reset();
  }

  void start_over_without_recording(std::string_view reason) {
    publish(reason);
    kernel_->shared_run().attempt->fresh_nodes.insert(node_);
    start_over();
  }

  CopyStore& store_ = CopyStore::instance();
  const std::string node_;
  std::shared_ptr<Recording> recording_ = std::make_shared<Recording>();
  std::unique_ptr<CallRecorder> calls_;
  std::optional<WorldTime> first_contact_;
  Duration distance_ = first_distance;  // of the next checkpoint from the first contact
  Duration time_of_ended_processes_{};
  std::size_t direct_calls_ = 0;   // in this turn
  bool is_as_after_turn_ = false;  // No thread runs, and no handler has written to its memory.
};

}  // namespace

std::unique_ptr<Start> make_recorded_start(const std::string& key, const std::string& node) {
  return std::make_unique<RecordedStart>(key, node);
}

}  // namespace lockstep::programs
