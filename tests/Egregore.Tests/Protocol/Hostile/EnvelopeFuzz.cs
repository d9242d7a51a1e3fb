using Egregore.Protocol.Tests.Oracle;

namespace Egregore.Protocol.Tests.Hostile;

/// <summary>Counts the outcomes of one fuzz run.</summary>
public sealed record FuzzReport(int Inputs, int Envelopes, int Payloads, SortedDictionary<VerifyError, int> Refused);

/// <summary>
/// A fuzz target that handles mutated messages as a host handles bytes from a peer. It decodes each input as an
/// envelope, lowers its TTL, and reads its payload or batch. Any exception is a failure.
/// </summary>
public static class EnvelopeFuzz
{
    private static readonly SortedDictionary<Kind, Specimen> Payloads = new(
        Enum.GetValues<Kind>().Where(k => Corpus.Of(k) is not null).ToDictionary(k => k, k => Corpus.Of(k)!)
    );

    /// <summary>Runs <paramref name="count"/> inputs drawn from <paramref name="seed"/>.</summary>
    public static FuzzReport Run(int count, int seed)
    {
        var random = new Random(seed);
        var honest = Honest(seed);
        var scratch = new byte[4096];
        var envelopes = 0;
        var payloads = 0;
        var refused = new SortedDictionary<VerifyError, int>();
        for (var i = 0; i < count; i++)
        {
            var length = Mutate(random, honest, scratch);
            try
            {
                var error = Handle(scratch.AsSpan(0, length), depth: 0, ref payloads);
                envelopes += error == VerifyError.None ? 1 : 0;
                refused[error] = refused.GetValueOrDefault(error) + 1;
            }
            catch (Exception e)
            {
                throw new InvalidOperationException(
                    $"seed {seed}, input {i}: {Convert.ToHexString(scratch.AsSpan(0, length))}",
                    e
                );
            }
        }
        return new FuzzReport(count, envelopes, payloads, refused);
    }

    private static VerifyError Handle(Span<byte> bytes, int depth, ref int payloads)
    {
        var error = EnvelopeCodec.TryRead(bytes, out var view);
        if (error != VerifyError.None)
        {
            return error;
        }
        var (expected, ttl) = (bytes.ToArray(), view.Header.Ttl);
        (view.Header with { Ttl = (byte)Math.Max(0, ttl - 1) }).Write(expected);
        if (EnvelopeCodec.TryDecrementTtl(bytes) != (ttl > 0) || !bytes.SequenceEqual(expected))
        {
            throw new InvalidOperationException("lowering the TTL changed something else");
        }
        if (view.Header.Kind == Kind.Batch && depth == 0)
        {
            var batch = new BatchReader(view.Payload.ToArray());
            while (batch.TryNext(out var inner))
            {
                Handle(inner.ToArray(), depth + 1, ref payloads);
            }
            return error;
        }
        if (Payloads.TryGetValue(view.Header.Kind, out var payload))
        {
            error = payload.Read(view.Payload.ToArray());
            payloads += error == VerifyError.None ? 1 : 0;
        }
        return error;
    }

    /// <summary>Valid envelopes of every kind, some of which contain a batch of others.</summary>
    private static byte[][] Honest(int seed)
    {
        var random = new RandomValues(seed);
        var messages = new List<byte[]>();
        for (var i = 0; i < 10; i++)
        {
            foreach ((var kind, var payload) in Payloads)
            {
                messages.Add(Wrap(kind, payload.Make(random)));
            }
            var batch = new byte[2000];
            var writer = new BatchWriter(batch);
            foreach (var message in messages[^5..])
            {
                writer.TryAdd(message);
            }
            messages.Add(Wrap(Kind.Batch, writer.Written));
        }
        return [.. messages];
    }

    private static byte[] Wrap(Kind kind, ReadOnlySpan<byte> payload)
    {
        var buffer = new byte[EnvelopeCodec.SizeMax(payload.Length)];
        var signed = payload.Length % 3 == 0;
        var length = EnvelopeCodec.Write(
            buffer,
            kind,
            7,
            payload,
            ttl: 3,
            sender: payload.Length % 2 == 0 ? new PeerId(3, 4) : default,
            time: signed ? 9u : 0u,
            signature: signed ? new byte[64] : []
        );
        return buffer[..length];
    }

    /// <summary>
    /// Mutates a valid message by changing a few bytes or words, or by cutting, moving or growing a part. Sometimes
    /// produces pure noise.
    /// </summary>
    private static int Mutate(Random random, byte[][] honest, byte[] scratch)
    {
        var start = honest[random.Next(honest.Length)];
        var length = Math.Min(start.Length, scratch.Length);
        start.AsSpan(0, length).CopyTo(scratch);
        for (var changes = random.Next(5); changes > 0 && length > 8; changes--)
        {
            var at = random.Next(length);
            switch (random.Next(8))
            {
                case 0:
                    length = at;
                    break;
                case 1:
                    scratch[at] ^= (byte)(1 << random.Next(8));
                    break;
                case 2:
                    scratch[at] = (byte)random.Next(256);
                    break;
                case 3:
                    BitConverter.TryWriteBytes(scratch.AsSpan(at & ~3), random.Next(-8, 64));
                    break;
                case 4:
                    BitConverter.TryWriteBytes(scratch.AsSpan(at & ~1), (ushort)random.Next(0, 40));
                    break;
                case 5:
                    scratch
                        .AsSpan(random.Next(length), Math.Min(16, scratch.Length - length))
                        .CopyTo(scratch.AsSpan(Math.Min(at, scratch.Length - 16)));
                    break;
                case 6:
                    length = Math.Min(scratch.Length, length + random.Next(20));
                    break;
                default:
                    random.NextBytes(scratch.AsSpan(at, Math.Min(8, length - at)));
                    break;
            }
        }
        if (random.Next(50) == 0)
        {
            random.NextBytes(scratch.AsSpan(0, length));
        }
        return length;
    }
}
