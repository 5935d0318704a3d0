import java.util.Map;

/** Stores and adds values, for TestValuesOfTheKits. Its argument is its description. */
public class Store {
    static Object store(Service.Keys db, Map<String, Object> call) {
        String key = (String) call.get("key");
        switch ((String) call.get("f")) {
            case "put" -> db.set(key, call.get("in"));
            case "add" -> db.set(key, Json.decimal(db.get(key)).add(Json.decimal(call.get("in"))));
            case "time" -> db.set(key, call.get("invoke"));
        }
        return db.get(key);
    }

    public static void main(String[] args) {
        Service.serve(Store::store, args[0]);
    }
}
