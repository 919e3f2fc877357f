/** The mutants that pass, by the words in "Not checked" that cover their difference. The groups are model-labelled. */
export const SURVIVORS: Readonly<Record<string, readonly string[]>> = {
  "whether each callback is called": [
    "tasks.py:29 callback(TimeoutError()) → pass",
    "timers.py:31 callback(outcome) → pass",
    "sweep.py:25 callback(None) → pass",
    "sweep.py:50 callbacks[reply_to](body) → pass",
  ],
  "logs how many it reaped": [
    "thread.py:57 reaped > 0 → True",
    "thread.py:57 reaped > 0 → False",
    "thread.py:57 reaped > 0 → reaped < 0",
    "thread.py:57 reaped > 0 → reaped <= 0",
    "thread.py:57 reaped > 0 → reaped >= 0",
    "thread.py:57 reaped > 0 → reaped == 0",
    "thread.py:58 print('reaped', reaped, file=sys.stderr) → pass",
    "tasks.py:30 reaped += 1 → pass",
    "tasks.py:30 reaped += 1 → reaped -= 1",
    "tasks.py:31 reaped → True",
    "tasks.py:31 reaped → False",
    "tasks.py:32 print('reaped', reaped, file=sys.stderr) → pass",
    "timers.py:32 return True → pass",
    "timers.py:37 print('reaped 1', file=sys.stderr) → pass",
    "sweep.py:26 expired → True",
    "sweep.py:26 expired → False",
    "sweep.py:27 print('reaped', len(expired), file=sys.stderr) → pass",
  ],
  "CPU time": [
    "thread.py:55 time.sleep(0.5) → pass",
  ],
  "between 2 and 3 s": [
    "thread.py:45 time.time() - sent_at > self.reap_threshold → time.time() - sent_at >= self.reap_threshold",
    "thread.py:55 0.5 → 0.25",
    "tasks.py:23 0.5 → 0.25",
    "tasks.py:25 deadlines[0][0] <= time.monotonic() → deadlines[0][0] < time.monotonic()",
    "sweep.py:21 now - sent_at[msg_id] >= 2.0 → now - sent_at[msg_id] > 2.0",
  ],
  "unknown or malformed requests": [
    "thread.py:73 body['type'] == 'send_fire_forget' → True",
  ],
  "other memory": [
    "timers.py:30 timer.cancel() → pass",
  ],
};
