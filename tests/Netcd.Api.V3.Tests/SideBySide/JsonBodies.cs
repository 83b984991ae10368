using System.Text;

namespace Netcd.Api.V3.Tests.SideBySide;

/// <summary>Bodies for the JSON gateway: those that only look wrong, and those that are.</summary>
internal static class JsonBodies
{
    /// <summary>Those of a range. A key stands where that matters: without one, the answer is that it is missing.</summary>
    private static readonly string[] OfRanges =
    [
        // Values of the wrong kind, or of another one that etcd takes as well.
        """{"key":[90,109,null]}""", """{"key":[]}""", """{"key":[256]}""", """{"key":[-1]}""", """{"key":["a"]}""", """{"key":[1.5]}""",
        """{"key":[[90]]}""", """{"key":[true]}""", """{"key":[{}]}""", """{"key":1}""", """{"key":true}""", """{"key":{}}""", """{"key":null}""",
        """{"key":"Zm9v","limit":null}""", """{"key":"Zm9v","limit":"null"}""", """{"key":"Zm9v","limit":""}""", """{"key":"Zm9v","limit":" 1"}""",
        """{"key":"Zm9v","limit":"01"}""", """{"key":"Zm9v","limit":"+1"}""", """{"key":"Zm9v","limit":"-1"}""", """{"key":"Zm9v","limit":"1.5"}""",
        """{"key":"Zm9v","limit":1.0}""", """{"key":"Zm9v","limit":1e3}""", """{"key":"Zm9v","limit":"abc"}""", """{"key":"Zm9v","limit":"true"}""",
        """{"key":"Zm9v","limit":"[1]"}""", """{"key":"Zm9v","limit":[1]}""", """{"key":"Zm9v","limit":9223372036854775808}""",
        """{"key":"Zm9v","limit":"99999999999999999999999"}""", """{"key":"Zm9v","serializable":1}""", """{"key":"Zm9v","serializable":"true"}""",
        """{"key":"Zm9v","sort_order":1}""", """{"key":"Zm9v","sort_order":"1"}""", """{"key":"Zm9v","sort_order":1.5}""",
        """{"key":"Zm9v","sort_order":99999999999}""", """{"key":"Zm9v","sort_order":"descend"}""", """{"key":"Zm9v","sort_order":""}""",
        """{"key":"Zm9v","sort_order":[]}""", """{"key":"Zm9v","sort_target":"NO\"PE"}""", """{"key":"Zm9v","sort_order":"NOPE"}""",

        // Base64.
        """{"key":"Zm 9v"}""", """{"key":"%%%"}""", """{"key":"Z"}""", """{"key":"Zm9v="}""",
        """{"key":"Zm9vZg="}""", """{"key":"Zm9vZg==="}""", """{"key":"Zm9vZg==Zm9v"}""", """{"key":"Zm=v"}""", """{"key":"=m9v"}""",
        """{"key":"Zm9vZh=="}""", """{"key":"Zm\n9v"}""", """{"key":"Zm9vZg\n=\n=\n"}""", """{"key":"\nZm9v%"}""", """{"key":"Zm9vé"}""",

        // Names.
        """{"Key":"Zm9v"}""", """{"nope":[1],"key":"Zm9v"}""", """{"key":1,"key":"Zm9v"}""", """{"key":"Zm9v","range_end":1,"rangeEnd":"AA=="}""",
        """{"key":"Zm9v","rangeEnd":"AA==","range_end":1}""", """{"\ud800":1,"key":"Zm9v"}""", """{"key":"\ud800"}""",

        // What is no JSON, or more than one value.
        """{"key":"Zm9v"} and what follows""", """{"key":"Zm9v""", """{"key":""", """{"key"}""", "{", "nul", """{"key":nulx}""", """{"key":"Zm9v",}""",
        """{key:"Zm9v"}""", """{'key':'Zm9v'}""", """{"key":"\x"}""", """{"key":"\u12g4"}""", "{\"key\":\"a\nb\"}", """{"key":01}""", """{"key":1.}""",
        """{"key":-}""", """{"key":NaN}""", "key=Zm9v", "<a/>", "nonsense", "", " ", "null", "true", "1", "\"a\"", "[]",
        $$"""{"key":"Zm9v","nested":{{new string('[', 400)}}{{new string(']', 400)}}}""",
    ];

    public static IEnumerable<(string Path, byte[] Body)> All { get; } =
    [
        .. OfRanges.Select(static json => Of("/v3/kv/range", json)),
        Of("/v3/kv/put", """{"key":"Zm9v","value":"YmFy"}"""),
        Of("/v3/kv/put", """{"key":"Zm9v","value":[98,97,114],"prev_kv":true}"""),
        Of("/v3/kv/range", """{"key":"Zm9v","rangeEnd":"AA==","limit":"1","sort_order":"DESCEND"}"""),
        Of("/v3/kv/txn", """{"success":[{"request_txn":{"success":[{"requestPut":{"key":"YQ=="}}]}}]}"""),
        Of("/v3/kv/txn", """{"success":1}"""), Of("/v3/kv/txn", """{"success":null}"""), Of("/v3/kv/txn", """{"success":["a"]}"""),
        Of("/v3/kv/txn", """{"success":[{}]}"""), Of("/v3/kv/txn", """{"success":[{"request_put":null}]}"""),
        Of("/v3/kv/txn", """{"success":[{"request_put":[]}]}"""), Of("/v3/kv/txn", """{"success":[{"request_put":{"key":1}}]}"""),
        Of("/v3/kv/txn", """{"compare":[{"key":"Zm9v","target":"VALUE","value":[98,97,114]}]}"""),
        Of("/v3/kv/txn", """{"compare":[{"key":"Zm9v","target":"VERSION","version":null}]}"""),
        Of("/v3/kv/txn", """{"compare":[{"version":"x","result":"NOPE"}]}"""),
        Of("/v3/cluster/member/add", """{"peerURLs":"http://a:1"}"""), Of("/v3/cluster/member/add", """{"peerURLs":[1]}"""),
        Of("/v3/cluster/member/add", """{"peerURLs":[null]}"""), Of("/v3/cluster/member/add", """{"isLearner":"x"}"""),
        Of("/v3/cluster/member/remove", """{"ID":-1}"""), Of("/v3/cluster/member/remove", """{"ID":"18446744073709551616"}"""),
        Of("/v3/maintenance/alarm", """{"alarm":"NOPE"}"""), Of("/v3/maintenance/snapshot", "nonsense"), Of("/v3/kv/nothing", "{}"),
        Of("/v3/lease/leases", "null"), Of("/v3/lease/grant", """{"TTL":"x"}"""),

        // Streams.
        Of("/v3/watch", "nonsense"), Of("/v3/watch", """{"create_request":1}"""), Of("/v3/watch", """{"create_request":{"filters":["NOPE"]}}"""),
        Of("/v3/watch", """{"create_request":{"filters":"NOPUT"}}"""),
        Of("/v3/lease/keepalive", """{"ID":"5"} {"ID":6} nonsense"""), Of("/v3/lease/keepalive", """{"ID":"x"}"""),
        Of("/v3/lease/keepalive", """{"ID":"""), Of("/v3/lease/keepalive", "null"), Of("/v3/lease/keepalive", ""),

        // Other encodings.
        .. ((Encoding[])[new UTF8Encoding(encoderShouldEmitUTF8Identifier: true), Encoding.Unicode, Encoding.BigEndianUnicode]).Select(
            static encoding => ("/v3/kv/range", (byte[])[.. encoding.GetPreamble(), .. encoding.GetBytes("""{"key":"Zm9v"}""")])),
        ("/v3/kv/range", Encoding.Latin1.GetBytes("""{"é":1,"key":"Zm9vé"}""")),
        ("/v3/kv/range", [0, .. "{}"u8]),
    ];

    private static (string Path, byte[] Body) Of(string path, string json) => (path, Encoding.UTF8.GetBytes(json));
}
