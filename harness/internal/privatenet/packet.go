package privatenet

// This file reads and builds the packets that pass through the switch. The layouts are those of RFC 791 (IPv4),
// RFC 792 (ICMP) and RFC 9293 (TCP).

import (
	"encoding/binary"
	"slices"
)

// packet is what one read from a packet socket returns: an offload header, an Ethernet header and an IPv4 packet.
//
// The kernel leaves checksums unfinished on a virtual cable, and says so in the offload header (virtio_net_hdr). The
// switch passes that header on unchanged, so neither it nor the receiving host has to compute any checksum.
type packet []byte

// Lengths and offsets within a packet, in bytes.
const (
	offloadHeaderLength  = 10
	ethernetHeaderLength = 14
	ipOffset             = offloadHeaderLength + ethernetHeaderLength
	minIPHeaderLength    = 20
	minTCPHeaderLength   = 20
	icmpHeaderLength     = 8

	// maxIPLength is also the hosts' MTU, so that no datagram is ever fragmented. Fragments would not show their ports.
	maxIPLength     = 65535
	maxPacketLength = ipOffset + maxIPLength
)

// The numbers of the protocols in an IP header.
const (
	protocolICMP = 1
	protocolTCP  = 6
)

// The flags of a TCP segment.
const (
	flagFIN = 0x01
	flagSYN = 0x02
	flagRST = 0x04
	flagACK = 0x10
)

// valid reports whether the packet has a whole IPv4 header. The other methods require that.
func (p packet) valid() bool {
	if len(p) < ipOffset+minIPHeaderLength || p[ipOffset]>>4 != 4 {
		return false
	}
	return p.ipHeaderLength() >= minIPHeaderLength && len(p) >= ipOffset+p.ipHeaderLength()
}

func (p packet) ipHeaderLength() int { return 4 * int(p[ipOffset]&0x0f) }
func (p packet) protocol() byte      { return p[ipOffset+9] }
func (p packet) source() []byte      { return p[ipOffset+12 : ipOffset+16] }
func (p packet) destination() []byte { return p[ipOffset+16 : ipOffset+20] }
func (p packet) payload() []byte     { return p[ipOffset+p.ipHeaderLength():] }

// ipLength is the size of the packet as a real network would carry it, without the Ethernet header.
func (p packet) ipLength() int { return len(p) - ipOffset }

// addressTo sets the Ethernet destination. The hosts do not use ARP, so they leave that to the switch.
func (p packet) addressTo(h Host) { copy(p[offloadHeaderLength:], h.mac()) }

// exchangeClients moves the client's number between the source and the destination, by exchanging the two middle
// bytes of these addresses. That leaves all checksums valid; see addresses.go.
func (p packet) exchangeClients() {
	exchangeClients(p.source(), p.destination())

	// An ICMP error, such as "port unreachable", quotes the header of the packet that caused it. The sender of that
	// packet recognizes the quotation only with the addresses that it used.
	const destinationUnreachable = 3
	icmp := p.payload()
	if p.protocol() == protocolICMP && len(icmp) >= icmpHeaderLength+minIPHeaderLength &&
		icmp[0] == destinationUnreachable {
		quoted := icmp[icmpHeaderLength:]
		exchangeClients(quoted[12:16], quoted[16:20])
	}
}

// segment holds the fields of a TCP header that the switch needs.
type segment struct {
	sourcePort      uint16
	destinationPort uint16
	sequence        uint32
	acknowledged    uint32
	flags           byte
	dataLength      int
}

// tcp returns the packet's TCP header, and false if the packet is not TCP.
func (p packet) tcp() (segment, bool) {
	header := p.payload()
	if p.protocol() != protocolTCP || len(header) < minTCPHeaderLength {
		return segment{}, false
	}
	return segment{
		sourcePort:      binary.BigEndian.Uint16(header),
		destinationPort: binary.BigEndian.Uint16(header[2:]),
		sequence:        binary.BigEndian.Uint32(header[4:]),
		acknowledged:    binary.BigEndian.Uint32(header[8:]),
		flags:           header[13],
		dataLength:      len(header) - 4*int(header[12]>>4),
	}, true
}

// opensConnection reports whether the segment is the first of a connection's handshake.
func (s segment) opensConnection() bool { return s.flags&(flagSYN|flagACK) == flagSYN }

// acceptsConnection reports whether the segment is the second of a handshake, with which a listener accepts.
func (s segment) acceptsConnection() bool { return s.flags&(flagSYN|flagACK) == flagSYN|flagACK }

// resetForSender returns a TCP reset that seems to come from the receiver of p, whose TCP header is s.
// The sender then sees "connection refused" if it was dialing, and "connection reset" otherwise.
func (p packet) resetForSender(s segment) packet {
	reset := segment{sourcePort: s.destinationPort, destinationPort: s.sourcePort, flags: flagRST}
	if s.flags&flagACK != 0 {
		// A reset is accepted only with exactly the sequence number that its receiver expects next.
		reset.sequence = s.acknowledged
	} else {
		// The SYN flag counts as one byte.
		reset.acknowledged = s.sequence + uint32(s.dataLength) + 1
		reset.flags |= flagACK
	}
	return p.withSegment(p.destination(), p.source(), reset)
}

// resetForReceiver returns a TCP reset that takes the place of p, whose TCP header is s.
func (p packet) resetForReceiver(s segment) packet {
	reset := segment{sourcePort: s.sourcePort, destinationPort: s.destinationPort, sequence: s.sequence, flags: flagRST}
	return p.withSegment(p.source(), p.destination(), reset)
}

// withSegment builds a packet that has the Ethernet header of p and a TCP segment without data.
func (p packet) withSegment(source, destination []byte, s segment) packet {
	built := make(packet, ipOffset+minIPHeaderLength+minTCPHeaderLength)
	// The offload header stays zero, which says that the checksums are complete.
	copy(built[offloadHeaderLength:ipOffset], p[offloadHeaderLength:])

	ip := built[ipOffset : ipOffset+minIPHeaderLength]
	ip[0] = 4<<4 | minIPHeaderLength/4 // the version, and the header's length in 32-bit words
	binary.BigEndian.PutUint16(ip[2:], minIPHeaderLength+minTCPHeaderLength)
	ip[8] = 64 // the time to live
	ip[9] = protocolTCP
	copy(built.source(), source)
	copy(built.destination(), destination)
	binary.BigEndian.PutUint16(ip[10:], checksum(ip))

	tcp := built.payload()
	binary.BigEndian.PutUint16(tcp, s.sourcePort)
	binary.BigEndian.PutUint16(tcp[2:], s.destinationPort)
	binary.BigEndian.PutUint32(tcp[4:], s.sequence)
	binary.BigEndian.PutUint32(tcp[8:], s.acknowledged)
	// the header's length in 32-bit words, in the high four bits
	tcp[12] = minTCPHeaderLength / 4 << 4
	tcp[13] = s.flags
	pseudoHeader := slices.Concat(source, destination, []byte{0, protocolTCP, 0, minTCPHeaderLength})
	binary.BigEndian.PutUint16(tcp[16:], checksum(slices.Concat(pseudoHeader, tcp)))
	return built
}

// checksum returns the Internet checksum (RFC 1071) of an even number of bytes.
func checksum(data []byte) uint16 {
	var sum uint32
	for word := range slices.Chunk(data, 2) {
		sum += uint32(binary.BigEndian.Uint16(word))
	}
	for sum > 0xffff {
		sum = sum&0xffff + sum>>16
	}
	return ^uint16(sum)
}
