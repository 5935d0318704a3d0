import java.math.BigDecimal;
import java.util.*;
import java.util.regex.Pattern;

/** Reads the valid JSON that Pinyon sends, and writes JSON. A number is read as a Long, or else as a BigDecimal. */
final class Json {
    private static final Pattern TOKEN = Pattern.compile("\"(?:[^\"\\\\]++|\\\\.)*+\"|[\\[\\]{}]|[^\\s,:\\[\\]{}]+");
    private static final Pattern ESCAPE = Pattern.compile("\\\\(u....|.)");

    static Object parse(String text) {
        var tokens = new ArrayDeque<String>();
        TOKEN.matcher(text).results().forEach(token -> tokens.add(token.group()));
        return parse(tokens);
    }

    private static Object parse(Deque<String> tokens) {
        String token = tokens.pop();
        if (token.equals("[")) {
            var list = new ArrayList<Object>();
            while (!tokens.peek().equals("]")) list.add(parse(tokens));
            tokens.pop();
            return list;
        }
        if (token.equals("{")) {
            var map = new TreeMap<String, Object>();
            while (!tokens.peek().equals("}")) map.put((String) parse(tokens), parse(tokens));
            tokens.pop();
            return map;
        }
        if (token.equals("null")) return null;
        if (token.equals("true") || token.equals("false")) return Boolean.valueOf(token);
        if (token.startsWith("\"")) return unescape(token.substring(1, token.length() - 1));
        var number = new BigDecimal(token).stripTrailingZeros();
        // Pinyon counts the results 1 and 1.0 as equal, for up to 60 digits.
        int wholeDigits = number.precision() - number.scale();
        boolean isInteger = number.scale() <= 0 && (wholeDigits <= 60 || token.matches("-?\\d+"));
        if (!isInteger) return number;
        return number.toBigInteger().bitLength() < Long.SIZE ? (Object) number.longValue() : number.setScale(0);
    }

    /** Returns any number as a BigDecimal. A cast would fail on an amount such as 10.00, which is read as a Long. */
    static BigDecimal decimal(Object number) {
        return new BigDecimal(number.toString());
    }

    private static String unescape(String text) {
        return ESCAPE.matcher(text).replaceAll(match -> {
            String code = match.group(1);
            if (code.length() == 1) return "\\" + "\"\\/\b\f\n\r\t".charAt("\"\\/bfnrt".indexOf(code));
            return "\\" + (char) Integer.parseInt(code.substring(1), 16); // The backslash quotes it for replaceAll.
        });
    }

    static String write(Object value) {
        if (value == null || value instanceof Boolean) return String.valueOf(value);
        if (value instanceof Number) return decimal(value).toString(); // This refuses NaN.
        if (value instanceof List<?> items) return items.stream().map(Json::write).toList().toString();
        if (value instanceof Map<?, ?> map) {
            var fields = new StringJoiner(",", "{", "}");
            map.forEach((key, item) -> fields.add(write(key.toString()) + ":" + write(item)));
            return fields.toString();
        }
        var text = new StringBuilder("\"");
        for (char c : ((String) value).toCharArray()) {
            text.append(c < ' ' || c > '~' || c == '"' || c == '\\' ? "\\u%04x".formatted((int) c) : c);
        }
        return text + "\"";
    }

    /** Returns a deep copy, in which equal values have equal types. */
    @SuppressWarnings("unchecked")
    static <T> T copy(Object value) {
        return (T) parse(write(value));
    }
}
