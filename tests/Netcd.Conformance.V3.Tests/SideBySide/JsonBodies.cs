using System.Text;

namespace Netcd.Conformance.V3.Tests.SideBySide;

/// <summary>Request bodies for the JSON gateway: unusual but valid ones, and invalid ones.</summary>
internal static class JsonBodies
{
    /// <summary>Bodies for Range. They include a key where it matters, or the error would only be that the key is missing.</summary>
    private static readonly string[] RangeBodies =
    [
        // Values of the wrong type, or of an alternative type that etcd accepts.
        """{"key":[90,109,null]}""", """{"key":[]}""", """{"key":[256]}""", """{"key":[-1]}""", """{"key":["a"]}""", """{"key":[1.5]}""",
        """{"key":[[90]]}""", """{"key":[true]}""", """{"key":[{}]}""", """{"key":1}""", """{"key":true}""", """{"key":{}}""",
        """{"key":null}""",
        """{"key":"Zm9v","limit":null}""", """{"key":"Zm9v","limit":"null"}""", """{"key":"Zm9v","limit":""}""",
        """{"key":"Zm9v","limit":" 1"}""",
        """{"key":"Zm9v","limit":"01"}""", """{"key":"Zm9v","limit":"+1"}""", """{"key":"Zm9v","limit":"-1"}""",
        """{"key":"Zm9v","limit":"1.5"}""",
        """{"key":"Zm9v","limit":1.0}""", """{"key":"Zm9v","limit":1e3}""", """{"key":"Zm9v","limit":"abc"}""",
        """{"key":"Zm9v","limit":"true"}""",
        """{"key":"Zm9v","limit":"[1]"}""", """{"key":"Zm9v","limit":[1]}""", """{"key":"Zm9v","limit":9223372036854775808}""",
        """{"key":"Zm9v","limit":"99999999999999999999999"}""", """{"key":"Zm9v","serializable":1}""",
        """{"key":"Zm9v","serializable":"true"}""",
        """{"key":"Zm9v","sort_order":1}""", """{"key":"Zm9v","sort_order":"1"}""", """{"key":"Zm9v","sort_order":1.5}""",
        """{"key":"Zm9v","sort_order":99999999999}""", """{"key":"Zm9v","sort_order":"descend"}""", """{"key":"Zm9v","sort_order":""}""",
        """{"key":"Zm9v","sort_order":[]}""", """{"key":"Zm9v","sort_target":"NO\"PE"}""", """{"key":"Zm9v","sort_order":"NOPE"}""",

        // Base64.
        """{"key":"Zm 9v"}""", """{"key":"%%%"}""", """{"key":"Z"}""", """{"key":"Zm9v="}""",
        """{"key":"Zm9vZg="}""", """{"key":"Zm9vZg==="}""", """{"key":"Zm9vZg==Zm9v"}""", """{"key":"Zm=v"}""", """{"key":"=m9v"}""",
        """{"key":"Zm9vZh=="}""", """{"key":"Zm\n9v"}""", """{"key":"Zm9vZg\n=\n=\n"}""", """{"key":"\nZm9v%"}""", """{"key":"Zm9vé"}""",

        // Field names.
        """{"Key":"Zm9v"}""", """{"nope":[1],"key":"Zm9v"}""", """{"key":1,"key":"Zm9v"}""",
        """{"key":"Zm9v","range_end":1,"rangeEnd":"AA=="}""",
        """{"key":"Zm9v","rangeEnd":"AA==","range_end":1}""", """{"\ud800":1,"key":"Zm9v"}""", """{"key":"\ud800"}""",

        // Invalid JSON, or more than one value.
        """{"key":"Zm9v"} and what follows""", """{"key":"Zm9v""", """{"key":""", """{"key"}""", "{", "nul", """{"key":nulx}""",
        """{"key":"Zm9v",}""",
        """{key:"Zm9v"}""", """{'key':'Zm9v'}""", """{"key":"\x"}""", """{"key":"\u12g4"}""", "{\"key\":\"a\nb\"}",
        """{"key":01}""", """{"key":1.}""",
        """{"key":-}""", """{"key":NaN}""", "key=Zm9v", "<a/>", "nonsense", "", " ", "null", "true", "1", "\"a\"", "[]",
        $$"""{"key":"Zm9v","nested":{{new string('[', 400)}}{{new string(']', 400)}}}""",
    ];

    public static IEnumerable<(string Path, byte[] Body)> All { get; } =
    [
        .. RangeBodies.Select(static json => Case("/v3/kv/range", json)),
        Case("/v3/kv/put", """{"key":"Zm9v","value":"YmFy"}"""),
        Case("/v3/kv/put", """{"key":"Zm9v","value":[98,97,114],"prev_kv":true}"""),
        Case("/v3/kv/range", """{"key":"Zm9v","rangeEnd":"AA==","limit":"1","sort_order":"DESCEND"}"""),
        Case("/v3/kv/txn", """{"success":[{"request_txn":{"success":[{"requestPut":{"key":"YQ=="}}]}}]}"""),
        Case("/v3/kv/txn", """{"success":1}"""), Case("/v3/kv/txn", """{"success":null}"""), Case("/v3/kv/txn", """{"success":["a"]}"""),
        Case("/v3/kv/txn", """{"success":[{}]}"""), Case("/v3/kv/txn", """{"success":[{"request_put":null}]}"""),
        Case("/v3/kv/txn", """{"success":[{"request_put":[]}]}"""), Case("/v3/kv/txn", """{"success":[{"request_put":{"key":1}}]}"""),
        Case("/v3/kv/txn", """{"compare":[{"key":"Zm9v","target":"VALUE","value":[98,97,114]}]}"""),
        Case("/v3/kv/txn", """{"compare":[{"key":"Zm9v","target":"VERSION","version":null}]}"""),
        Case("/v3/kv/txn", """{"compare":[{"version":"x","result":"NOPE"}]}"""),
        Case("/v3/cluster/member/add", """{"peerURLs":"http://a:1"}"""), Case("/v3/cluster/member/add", """{"peerURLs":[1]}"""),
        Case("/v3/cluster/member/add", """{"peerURLs":[null]}"""), Case("/v3/cluster/member/add", """{"isLearner":"x"}"""),
        Case("/v3/cluster/member/remove", """{"ID":-1}"""), Case("/v3/cluster/member/remove", """{"ID":"18446744073709551616"}"""),
        Case("/v3/maintenance/alarm", """{"alarm":"NOPE"}"""), Case("/v3/maintenance/snapshot", "nonsense"), Case("/v3/kv/nothing", "{}"),
        Case("/v3/lease/leases", "null"), Case("/v3/lease/grant", """{"TTL":"x"}"""),

        // Streams.
        Case("/v3/watch", "nonsense"), Case("/v3/watch", """{"create_request":1}"""),
        Case("/v3/watch", """{"create_request":{"filters":["NOPE"]}}"""),
        Case("/v3/watch", """{"create_request":{"filters":"NOPUT"}}"""),
        Case("/v3/lease/keepalive", """{"ID":"5"} {"ID":6} nonsense"""), Case("/v3/lease/keepalive", """{"ID":"x"}"""),
        Case("/v3/lease/keepalive", """{"ID":"""), Case("/v3/lease/keepalive", "null"), Case("/v3/lease/keepalive", ""),

        // Other encodings.
        .. ((Encoding[])[new UTF8Encoding(encoderShouldEmitUTF8Identifier: true), Encoding.Unicode, Encoding.BigEndianUnicode]).Select(
            static encoding => ("/v3/kv/range", (byte[])[.. encoding.GetPreamble(), .. encoding.GetBytes("""{"key":"Zm9v"}""")])),
        ("/v3/kv/range", Encoding.Latin1.GetBytes("""{"é":1,"key":"Zm9vé"}""")),
        ("/v3/kv/range", [0, .. "{}"u8]),
    ];

    private static (string Path, byte[] Body) Case(string path, string json) => (path, Encoding.UTF8.GetBytes(json));
}
