// Stores and adds values, for TestValuesOfTheKits. Its argument is its description.

import { serve } from "./service.mjs";

await serve((db, call) => {
  if (call.f === "put") db.set(call.key, call.in);
  if (call.f === "add") db.set(call.key, db.get(call.key) + call.in);
  if (call.f === "time") db.set(call.key, call.invoke);
  return db.get(call.key);
}, JSON.parse(process.argv[2]));
